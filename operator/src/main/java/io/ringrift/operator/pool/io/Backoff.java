package io.ringrift.operator.pool.io;

import io.ringrift.operator.pool.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Remembers a refusal, so that the same request is not repeated with every pass. Used by a pool's thread alone. */
final class Backoff {
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(10);

    private final InstantSource clock;
    private final Duration pause;
    private Optional<Reason> problem = Optional.empty();
    private Instant until = Instant.MIN;

    Backoff(InstantSource clock) {
        this(clock, AFTER_REFUSAL);
    }

    Backoff(InstantSource clock, Duration pause) {
        this.clock = clock;
        this.pause = pause;
    }

    Optional<Reason> problem() {
        return problem;
    }

    boolean isWaiting() {
        return clock.instant().isBefore(until);
    }

    void refused(String reason, String message) {
        refused(new Reason(reason, message));
    }

    void refused(Reason why) {
        problem = Optional.of(why);
        until = clock.instant().plus(pause);
    }

    void reset() {
        problem = Optional.empty();
        until = Instant.MIN;
    }
}
