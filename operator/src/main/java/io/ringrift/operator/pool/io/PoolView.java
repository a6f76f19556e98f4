package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one pass over a pool has observed.
 *
 * @param cluster empty if there is none that the pods could work for
 * @param budgets all disruption budgets of the namespace
 */
record PoolView(
        RingRiftPool pool,
        Optional<RingRiftCluster> cluster,
        List<PoolPod> pods,
        QueueObservation queue,
        NodeView nodes,
        List<PodDisruptionBudget> budgets) {
    /** The pool's {@code spec.work}, or else the cluster's; empty without a cluster whose spec can be read. */
    Optional<WorkSpec> work() {
        return cluster.map(RingRiftCluster::getSpec)
                .map(spec -> Optional.ofNullable(pool.getSpec())
                        .map(RingRiftPoolSpec::work)
                        .orElseGet(spec::knownWork));
    }

    boolean holdsDrains() {
        return work().filter(WorkSpec::holdsDrains).isPresent();
    }

    /** Empty if it is not set, which is not the same as zero. */
    Optional<Duration> finishWithin() {
        return work().map(WorkSpec::finishWithin).map(Durations::parse);
    }
}
