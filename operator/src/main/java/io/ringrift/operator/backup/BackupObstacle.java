package io.ringrift.operator.backup;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.QuotaAdvice;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Why no backup or restore Job can succeed. It is known before one runs, which may be days after the setting was made.
 *
 * @param reason for the condition {@code BackedUp}
 */
public record BackupObstacle(String reason, String message) {
    private static final String CLAIM_MISSING = "ClaimMissing";
    private static final String CLAIM_UNUSABLE = "ClaimUnusable";
    private static final String POD_REFUSED = "PodRefused";

    static final Set<String> REASONS = Set.of(CLAIM_MISSING, CLAIM_UNUSABLE, POD_REFUSED);

    /** @param claim the one that {@code spec.backup.claimName} names; empty if there is none */
    public static Optional<BackupObstacle> ofClaim(ClusterModel model, Optional<PersistentVolumeClaim> claim) {
        String setting = "spec.backup.claimName is " + model.spec().backup().claimName() + ", but ";
        if (claim.isEmpty()) {
            return Optional.of(new BackupObstacle(
                    CLAIM_MISSING,
                    setting + "the namespace " + model.namespace()
                            + " has no such PersistentVolumeClaim. Create it, or name another one."));
        }
        return whyUnusable(model, claim.get())
                .map(why -> new BackupObstacle(
                        CLAIM_UNUSABLE,
                        setting + "that claim " + why + ". Name a writable file-system claim that only backups use."));
    }

    private static Optional<String> whyUnusable(ClusterModel model, PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        if (claim.isMarkedForDeletion()) {
            return Optional.of("is being deleted");
        }
        if ("Block".equals(claim.getSpec().getVolumeMode())) {
            return Optional.of("has the volumeMode Block");
        }
        if (claim.getSpec().getAccessModes().equals(List.of("ReadOnlyMany"))) {
            return Optional.of("is read-only");
        }
        if (model.members().stream().map(ClusterModel::claim).anyMatch(name::equals)) {
            return Optional.of("is a member's own disk, so the backups would be lost with the state");
        }
        return claim.getStatus() != null && "Lost".equals(claim.getStatus().getPhase())
                ? Optional.of("has lost its volume")
                : Optional.empty();
    }

    /** @param words the API server's, about a pod like those of the Jobs */
    public static BackupObstacle ofRefusedPod(String words) {
        return new BackupObstacle(POD_REFUSED, "Kubernetes refuses the pods of backups: " + QuotaAdvice.addTo(words));
    }
}
