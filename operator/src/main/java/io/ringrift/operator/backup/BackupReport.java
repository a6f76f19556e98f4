package io.ringrift.operator.backup;

import io.ringrift.operator.api.BackupStatus;
import java.time.Duration;
import java.util.Optional;

/**
 * What the resource's status says of backups.
 *
 * @param good empty if that is not known yet
 * @param recheck Jobs are not watched, so that clusters without backups need no permission for them
 */
public record BackupReport(
        BackupStatus status, Optional<Boolean> good, String reason, String message, Duration recheck) {
    public static final String CONDITION = "BackedUp";

    /** The reason while the cluster runs no Raft, so that no backup is due. */
    public static final String NO_STATE = "NoReplicatedState";

    static final Duration AT_REST = Duration.ofSeconds(30);

    public static BackupReport failing(BackupStatus status, String reason, String message) {
        return new BackupReport(status, Optional.of(false), reason, message, AT_REST);
    }

    /** The message, if somebody has to act on it. */
    public Optional<String> problem() {
        return good.filter(isGood -> !isGood).map(bad -> message);
    }
}
