package io.ringrift.agent.state.timeline;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.time.Duration;

/**
 * How long finished work items stay while there is space.
 *
 * @param completedMillis applies to cancelled items too
 */
public record Retention(long completedMillis, long failedMillis) {
    public static final Retention DEFAULT =
            new Retention(Duration.ofHours(24).toMillis(), Duration.ofDays(7).toMillis());

    public void write(Encoder out) throws IOException {
        out.number(completedMillis).number(failedMillis);
    }

    public static Retention read(Decoder in) throws IOException {
        return new Retention(in.number(), in.number());
    }
}
