package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Instant;
import java.util.stream.Stream;

/** The condition that says if the volumes are as the resource asks. */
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
}
