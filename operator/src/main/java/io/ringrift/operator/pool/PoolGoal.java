package io.ringrift.operator.pool;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What the scaler is to achieve.
 *
 * @param template the digest that pods should have
 * @param finishWithin how long a pod that is replaced, or whose pool is deleted, may keep working
 * @param closingSince since when the pool is being emptied
 */
public record PoolGoal(
        Sizing sizing, String template, Optional<Duration> finishWithin, Optional<Instant> closingSince) {

    /** The goal of a pool that must lose all its pods. */
    public static PoolGoal closing(Optional<Duration> finishWithin, Instant since) {
        return new PoolGoal(Sizing.fixed(0), "", finishWithin, Optional.of(since));
    }
}
