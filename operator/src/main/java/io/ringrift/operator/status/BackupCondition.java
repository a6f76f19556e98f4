package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.backup.BackupReport;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** The condition of scheduled backups. Only clusters that ask for them have it. */
public final class BackupCondition {
    static final String TYPE = BackupReport.CONDITION;

    private BackupCondition() {}

    /** @param recorded the resource with the status before this one */
    public static RingRiftClusterStatus addTo(
            RingRiftClusterStatus status, Optional<BackupReport> backups, RingRiftCluster recorded, Instant now) {
        var added = new Conditions(
                recorded.knownStatus().conditions(), recorded.getMetadata().getGeneration(), now);
        backups.ifPresent(report -> added.put(
                TYPE, report.good().orElse(null), report.reason(), ClusterConditions.sentence(report.message())));
        RingRiftClusterStatus next =
                status.withBackup(backups.map(BackupReport::status).orElse(null));
        return next.withConditions(
                Stream.concat(DataLossCondition.withRestore(recorded, next).stream(), added.list().stream())
                        .toList());
    }
}
