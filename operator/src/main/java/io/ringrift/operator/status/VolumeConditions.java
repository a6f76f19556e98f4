package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The conditions that say if Raft's log outlives its pods, and if the volumes are as the resource asks. */
public final class VolumeConditions {
    private VolumeConditions() {}

    /**
     * Adds the condition {@value VolumeReport#CONDITION} if the cluster has claims, or is losing its last ones.
     *
     * @param recorded the resource with the status before this one
     */
    public static RingRiftClusterStatus addTo(
            RingRiftClusterStatus status, VolumeReport report, RingRiftCluster recorded, Instant now) {
        if (report.isCurrent() && !recorded.getSpec().hasClaims()) {
            return status;
        }
        var added = new Conditions(
                recorded.knownStatus().conditions(), recorded.getMetadata().getGeneration(), now);
        added.put(
                VolumeReport.CONDITION,
                report.isCurrent(),
                report.state().reason(),
                ClusterConditions.sentence(report.message()));
        return status.withConditions(Stream.concat(status.conditions().stream(), added.list().stream())
                .toList());
    }

    static void putDurable(Conditions conditions, RingRiftClusterSpec spec, ClusterObservation seen) {
        List<String> waiting = seen.withDataInEmptyDir();
        if (spec.storage() == null) {
            conditions.put(
                    ClusterConditions.DATA_DURABLE,
                    false,
                    "NoStorage",
                    "spec.storage is not set: the replicated state is stored in emptyDirs, and is lost"
                            + " with the voters' pods.");
        } else if (waiting.isEmpty()) {
            conditions.put(ClusterConditions.DATA_DURABLE, true, "Volumes", "Each member has its own volume.");
        } else {
            conditions.put(
                    ClusterConditions.DATA_DURABLE,
                    false,
                    "AddingVolumes",
                    "Raft's log is still in an emptyDir at " + UnreachableMembers.names(waiting)
                            + ". Each pod gets its volume when it is replaced; see the condition PodsUpdated."
                            + (seen.voters().size() == 1 && waiting.containsAll(seen.voters())
                                    ? " The only voter would lose the state: raise spec.replicas and the voters to 3"
                                            + " until this condition is True."
                                    : ""));
        }
    }
}
