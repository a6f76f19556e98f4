package io.ringrift.operator.pool;

import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The bounds of a pool's size. A fixed size has equal bounds and no work types.
 *
 * @param idleFor how long a pod within the bounds must have been spare before it goes
 */
public record Sizing(List<String> workTypes, int min, int max, int workPerPod, Duration idleFor) {
    /** For a spec that has passed validation. */
    public static Sizing of(RingRiftPoolSpec spec) {
        RingRiftPoolSpec.Scaling scaling = spec.scaling();
        return scaling == null
                ? fixed(spec.replicas())
                : new Sizing(
                        scaling.workTypes(),
                        scaling.min(),
                        scaling.max(),
                        scaling.workPerPod(),
                        Durations.parse(scaling.idleFor()));
    }

    public static Sizing fixed(int pods) {
        return new Sizing(List.of(), pods, pods, 1, Duration.ZERO);
    }

    public boolean followsQueue() {
        return !workTypes.isEmpty();
    }

    long podsFor(long workItems) {
        return Math.ceilDiv(workItems, workPerPod);
    }

    /** The items that these pods hold. A pod that runs more than {@code workPerPod} still needs no second one. */
    long heldBy(Stream<PoolPod> pods, QueueObservation queue) {
        return pods.flatMap(pod -> queue.heldBy(pod.name()).stream())
                .mapToLong(work -> Math.min(work.count(), workPerPod))
                .sum();
    }

    int bounded(long pods) {
        return Math.clamp(pods, min, max);
    }
}
