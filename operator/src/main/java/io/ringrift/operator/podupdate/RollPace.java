package io.ringrift.operator.podupdate;

import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.UpdateStrategySpec;
import io.ringrift.operator.rollout.Step;
import java.time.Duration;

/**
 * A cluster's {@code spec.updateStrategy}, resolved for its replicas.
 *
 * @param maxUnavailable 0 if it is not set
 */
public record RollPace(int maxUnavailable, Duration minReady) {
    public static final RollPace DEFAULT = new RollPace(0, UpdateStrategySpec.UNSET.minReady());

    static RollPace of(RingRiftClusterSpec spec) {
        UpdateStrategySpec strategy = spec.knownUpdateStrategy();
        String limit = strategy.maxUnavailable();
        return new RollPace(limit == null ? 0 : Step.parse(limit).of(spec.replicas()), strategy.minReady());
    }

    public boolean isQuick() {
        return maxUnavailable > 0;
    }
}
