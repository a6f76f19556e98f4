package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Check;
import java.time.Duration;

/**
 * The results of a sweep are held until they are collected. Clients of 0.11.0 ask for that in a header for single items
 * too, which counts only until every voter is upgraded.
 */
final class DefaultHolds {
    static final String HEADER = "Ringrift-Hold";
    static final Check VALUE = Check.oneOf("until-read");

    /** Long enough for a laptop that is closed over a weekend. */
    static final long MILLIS = Duration.ofDays(3).toMillis();

    private DefaultHolds() {}

    static boolean areWanted(Request request) {
        return request.headers().contains(HEADER);
    }
}
