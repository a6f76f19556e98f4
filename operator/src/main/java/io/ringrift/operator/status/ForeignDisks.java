package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.util.List;
import java.util.Optional;

/** Says what to do about volumes that hold another cluster's state. */
final class ForeignDisks {
    static final String REASON = "DisksOfAnotherCluster";

    private ForeignDisks() {}

    static Optional<String> advice(RingRiftCluster cluster, ClusterObservation seen) {
        return seen.reports().stream()
                .flatMap(report -> report.foreignDisk().stream())
                .findFirst()
                .map(owner -> {
                    List<String> members = seen.reports().stream()
                            .filter(report -> report.foreignDisk().equals(Optional.of(owner)))
                            .map(AgentReport::nodeId)
                            .toList();
                    return "The volumes of " + UnreachableMembers.names(members) + " hold the state of cluster " + owner
                            + " and are left untouched. " + remedy(cluster, owner);
                });
    }

    private static String remedy(RingRiftCluster cluster, String owner) {
        String own = cluster.getMetadata().getNamespace() + "/"
                + cluster.getMetadata().getName();
        if (owner.equals(own)) {
            return "That is this cluster: remove spec.takeOverDisksOf.";
        }
        return owner.equals(cluster.getSpec().takeOverDisksOf())
                ? "New pods take them over."
                : "To continue with that state, set spec.takeOverDisksOf: " + owner + ". To start empty, delete "
                        + (cluster.getSpec().stateVolume().isPresent()
                                ? DurabilityCondition.place(cluster) + ", and then these pods."
                                : "these pods and their claims.");
    }
}
