package io.ringrift.operator.status;

import io.ringrift.operator.api.BackupSpec;
import io.ringrift.operator.api.BackupStatus;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.api.RestorePolicy;
import io.ringrift.operator.api.RingRiftCluster;
import java.time.Instant;
import java.util.Optional;

/**
 * Says what is lost, and what to do. People run the first command that they see, so the one that gets the data back
 * comes before the one that gives it up. Pure.
 *
 * @param backup null if the cluster has no scheduled backups
 * @param state with a loss
 */
record LossAdvice(RingRiftCluster cluster, BackupStatus backup, ReplicatedStateStatus state) {
    private static final String UNTIL_ACKNOWLEDGED = " This is shown until you acknowledge it: ";

    String message() {
        LostState lost = state.lost();
        if (lost.partial()) {
            return "The replicated state went back in time: at " + lost.since()
                    + " Raft's log lacked entries that it had committed, so the voters' disks are earlier"
                    + " copies. Later changes of keys and work are lost. Restore a newer backup, or repeat"
                    + " them from your own records." + UNTIL_ACKNOWLEDGED + acknowledgement();
        }
        String group = lost.group() == null ? "" : " of Raft group " + lost.group();
        return "The replicated state" + group + " is lost, because no disk had a copy at " + lost.since() + ". "
                + nextSteps() + acknowledgement();
    }

    private String nextSteps() {
        if (isRestored()) {
            return "spec.backup.restore has replaced it. " + backup.lastRestoreResult()
                    + " Repeat any later changes from your own records." + UNTIL_ACKNOWLEDGED;
        }
        if (ReplicatedStateStatus.isHeld(state)) {
            return "A restored or new state is in use. Repeat the missing changes from your own records."
                    + UNTIL_ACKNOWLEDGED;
        }
        return restore() + " Until then, requests on keys, work and locks get 503. Acknowledge the loss afterwards;"
                + " without a restore, that gives the data up and continues with an empty state: ";
    }

    private boolean isRestored() {
        return backup != null
                && backup.lastRestore() != null
                && Instant.parse(backup.lastRestore())
                        .isAfter(Instant.parse(state.lost().since()));
    }

    private String restore() {
        BackupSpec spec = cluster.getSpec().backup();
        if (spec == null) {
            return "If you have a backup, restore it with `kubectl ringrift restore " + resource() + " -f FILE`.";
        }
        String newest = Optional.ofNullable(backup)
                .map(BackupStatus::lastSuccess)
                .map(time -> "The newest backup is of " + time + ", on claim " + spec.claimName() + ": ")
                .orElse("If claim " + spec.claimName() + " holds a backup, ");
        if (spec.restore() == RestorePolicy.IF_EMPTY) {
            return newest + "spec.backup.restore brings it back; see the condition BackedUp.";
        }
        return newest + "restore it with `kubectl patch --field-manager=on-call rrc " + resource()
                + " --type=merge -p '{\"spec\":{\"backup\":{\"restore\":\"IfEmpty\"}}}'`"
                + " (if a manifest sets spec.backup.restore, change that too).";
    }

    private String acknowledgement() {
        return "kubectl annotate --field-manager=on-call --overwrite rrc " + resource() + " "
                + RingRiftCluster.LOSS_ACKNOWLEDGED + "=" + state.lost().since();
    }

    private String resource() {
        return "-n " + cluster.getMetadata().getNamespace() + " "
                + cluster.getMetadata().getName();
    }
}
