package io.ringrift.operator.pool;

import io.ringrift.operator.node.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What the scaler is to achieve.
 *
 * @param template the digest that pods should have
 * @param finishWithin how long a pod that is replaced, or whose pool is deleted, may keep working
 * @param closingSince since when the pool is being emptied
 * @param paused whether the cluster's roll-out is paused, so that outdated pods stay
 * @param toVacate the pods that must leave their node, with its state
 */
public record PoolGoal(
        Sizing sizing,
        String template,
        Optional<Duration> finishWithin,
        Optional<Instant> closingSince,
        boolean paused,
        Map<String, NodeState> toVacate) {

    /** The goal of a pool that is in use. */
    public static PoolGoal of(Sizing sizing, String template, Optional<Duration> finishWithin) {
        return new PoolGoal(sizing, template, finishWithin, Optional.empty(), false, Map.of());
    }

    /** The goal of a pool that must lose all its pods. */
    public static PoolGoal closing(Optional<Duration> finishWithin, Instant since) {
        return new PoolGoal(Sizing.fixed(0), "", finishWithin, Optional.of(since), false, Map.of());
    }

    public PoolGoal withPaused(boolean isPaused) {
        return new PoolGoal(sizing, template, finishWithin, closingSince, isPaused, toVacate);
    }

    public PoolGoal vacating(Map<String, NodeState> pods) {
        return new PoolGoal(sizing, template, finishWithin, closingSince, paused, pods);
    }
}
