package io.ringrift.operator.storage;

import static io.ringrift.operator.storage.ClaimTemplates.isLess;
import static io.ringrift.operator.storage.ClaimTemplates.name;
import static io.ringrift.operator.storage.ClaimTemplates.size;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds changes of the claim templates that would lose state, or that existing volumes cannot follow. The API server
 * already refuses a smaller {@code spec.storage} or another class for it. Pure.
 */
public final class ClaimChanges {
    private static final int MOST_NAMES = 5;

    private ClaimChanges() {}

    /**
     * Why the outdated StatefulSet has to stay, each with a way out.
     *
     * @param claims those with the cluster's label
     * @param raftRuns whether a voter with an empty disk gets the state from the others
     */
    public static List<String> refusals(ClusterModel model, List<PersistentVolumeClaim> claims, boolean raftRuns) {
        return ClaimTemplates.wanted(model).stream()
                .flatMap(wanted -> refusal(model, wanted, withData(model, wanted, claims), raftRuns).stream())
                .toList();
    }

    private static Optional<String> refusal(
            ClusterModel model, PersistentVolumeClaim wanted, List<PersistentVolumeClaim> claims, boolean raftRuns) {
        Optional<PersistentVolumeClaim> before = ClaimTemplates.named(ClaimTemplates.existing(model), name(wanted));
        if (name(wanted).equals(PodAgent.DATA_VOLUME)) {
            return before.isPresent() ? Optional.empty() : addingStorage(model, claims, raftRuns);
        }
        return before.flatMap(old -> changingTemplate(model, old, wanted, claims));
    }

    private static Optional<String> addingStorage(
            ClusterModel model, List<PersistentVolumeClaim> claims, boolean raftRuns) {
        if (!claims.isEmpty()) {
            // Two of three voters on such volumes would bring the earlier cluster's state back.
            return Optional.of("spec.storage cannot be added while volumes of an earlier cluster exist: delete the"
                    + " PersistentVolumeClaims " + names(claims) + ", or remove spec.storage");
        }
        if (!raftRuns && ReplicatedStateStatus.isHeld(model.state())) {
            return Optional.of(
                    "spec.storage cannot be added while Raft is off, because the replicated state would not be"
                            + " copied out of the emptyDirs: set spec.stage to 3 or 4, set spec.consensus.shadow to true,"
                            + " or remove spec.storage");
        }
        return Optional.empty();
    }

    /** A template may still be corrected while a member has no volume, or after its volumes could not grow. */
    private static Optional<String> changingTemplate(
            ClusterModel model,
            PersistentVolumeClaim old,
            PersistentVolumeClaim wanted,
            List<PersistentVolumeClaim> claims) {
        Set<String> names = claims.stream().map(ClaimTemplates::name).collect(Collectors.toSet());
        if (!model.members().stream().allMatch(member -> names.contains(ClaimTemplates.claimName(wanted, member)))) {
            return Optional.empty();
        }
        String subject = "the template " + name(wanted) + " in spec.volumeClaimTemplates asks for ";
        String otherwise = ", or rename the template to get new, empty volumes";
        if (!StorageOrigin.storageClass(old).equals(StorageOrigin.storageClass(wanted))) {
            return Optional.of(subject + storageClass(wanted) + ", but volumes cannot change their class: set it back"
                    + " to " + storageClass(old) + otherwise);
        }
        if (isLess(size(wanted), size(old))
                && claims.stream().allMatch(claim -> isLess(size(wanted), Growth.capacity(claim)))) {
            return Optional.of(
                    subject + size(wanted) + ", but volumes cannot shrink: set it back to " + size(old) + otherwise);
        }
        return Optional.empty();
    }

    private static String storageClass(PersistentVolumeClaim template) {
        return StorageOrigin.storageClass(template)
                .map(name -> "the class " + name)
                .orElse("the default class");
    }

    private static List<PersistentVolumeClaim> withData(
            ClusterModel model, PersistentVolumeClaim template, List<PersistentVolumeClaim> claims) {
        return claims.stream()
                .filter(claim -> ClaimTemplates.isMadeFrom(model, claim, template))
                .filter(claim -> !StorageOrigin.isEmpty(claim.getSpec()))
                .toList();
    }

    static String names(List<PersistentVolumeClaim> claims) {
        return claims.stream().limit(MOST_NAMES).map(ClaimTemplates::name).collect(Collectors.joining(", "))
                + (claims.size() > MOST_NAMES ? " and " + (claims.size() - MOST_NAMES) + " more" : "");
    }
}
