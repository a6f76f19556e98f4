package io.ringrift.operator.page;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One pool as its status has it. What is not known yet is null.
 *
 * @param trouble why it is not ready; null if it is
 */
public record PoolBrief(
        String name, Integer desired, Integer pods, Integer busy, Integer idle, String decision, String trouble) {

    /** Those of the pools that belong to the cluster, by name. */
    public static List<PoolBrief> of(RingRiftCluster cluster, List<RingRiftPool> pools) {
        return pools.stream()
                .filter(pool -> pool.getMetadata()
                                .getNamespace()
                                .equals(cluster.getMetadata().getNamespace())
                        && pool.clusterName()
                                .equals(Optional.of(cluster.getMetadata().getName())))
                .map(PoolBrief::of)
                .sorted(Comparator.comparing(PoolBrief::name))
                .toList();
    }

    private static PoolBrief of(RingRiftPool pool) {
        RingRiftPoolStatus status = pool.knownStatus();
        return new PoolBrief(
                pool.getMetadata().getName(),
                status.desiredReplicas(),
                status.replicas(),
                status.busy(),
                status.idle(),
                status.decision(),
                status.readiness()
                        .filter(ready -> !ready.getStatus().equals("True"))
                        .map(Condition::getMessage)
                        .orElse(null));
    }
}
