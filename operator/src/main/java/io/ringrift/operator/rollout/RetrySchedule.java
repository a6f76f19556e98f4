package io.ringrift.operator.rollout;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Decides when a failed roll-out is tried again. Pure. */
final class RetrySchedule {
    private static final Duration MIN_DELAY = Duration.ofMinutes(2);
    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private RetrySchedule() {}

    /** Returns nothing if the roll-out was aborted, or the cluster is not healthy. */
    static Optional<Instant> next(RolloutState state, Duration soak) {
        return state.failedSince()
                .flatMap(failed -> state.healthySince().map(healthy -> healthy.plus(delay(failed, healthy, soak))));
    }

    /** The delay is the age of the failure, so it doubles with each attempt. A retry soaks like any other change. */
    private static Duration delay(Instant failed, Instant healthy, Duration soak) {
        Duration age = Collections.min(List.of(Duration.between(failed, healthy), MAX_DELAY));
        return Collections.max(List.of(age, MIN_DELAY, soak));
    }
}
