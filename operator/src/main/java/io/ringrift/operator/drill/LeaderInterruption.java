package io.ringrift.operator.drill;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * What changes of stage have cost the leader.
 *
 * @param successor empty if no other member has led
 * @param time without an acting leader, as the leader's agent measured it
 */
public record LeaderInterruption(String leader, Optional<String> successor, Duration time) {
    double seconds() {
        return time.toMillis() / 1_000.0;
    }

    /** As a sentence. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "The leader was interrupted for %.2f s: %s %s.",
                seconds(),
                leader,
                successor.map(next -> "handed over to " + next).orElse("still leads"));
    }
}
