package io.ringrift.operator.storage;

import static io.ringrift.operator.storage.ClaimTemplates.isLess;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A bound claim whose volume is smaller than its template asks for. Pure.
 *
 * @param size what the template asks for
 * @param template the template's name
 */
public record Growth(PersistentVolumeClaim claim, Quantity size, String template) {

    /** The claims that still have to grow. One that no member mounts finishes only when a pod does, so it is left out. */
    public static List<Growth> of(ClusterModel model, List<PersistentVolumeClaim> claims) {
        Set<String> members = Set.copyOf(model.runningMembers());
        return ClaimTemplates.wanted(model).stream()
                .flatMap(template -> claims.stream()
                        .filter(claim -> ClaimTemplates.isMadeFrom(model, claim, template))
                        .filter(Growth::isBound)
                        .map(claim -> new Growth(claim, ClaimTemplates.size(template), ClaimTemplates.name(template))))
                .filter(growth -> isLess(capacity(growth.claim), growth.size))
                .filter(growth -> !growth.isRequested() || members.contains(growth.member()))
                .toList();
    }

    /** Whether the claim already asks for the new size. */
    public boolean isRequested() {
        return !isLess(ClaimTemplates.size(claim), size);
    }

    /** The merge patch that asks for the new size. */
    public PersistentVolumeClaim patch() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(claim.getMetadata().getNamespace())
                .withName(claim.getMetadata().getName())
                .endMetadata()
                .withNewSpec()
                .withNewResources()
                .addToRequests(ClaimTemplates.STORAGE, size)
                .endResources()
                .endSpec()
                .build();
    }

    /** @param words the API server's */
    public String refusal(String words) {
        String field = isAgents() ? "spec.storage.size" : "the size of " + template + " in spec.volumeClaimTemplates";
        return "PersistentVolumeClaim " + ClaimTemplates.name(claim) + " cannot grow to " + size + " (" + words
                + "): set allowVolumeExpansion in its StorageClass if the driver supports it, or set " + field
                + " back to " + capacity(claim);
    }

    boolean isAgents() {
        return template.equals(PodAgent.DATA_VOLUME);
    }

    /** What the storage driver says of the claim, such as that its pod has to restart. */
    Optional<String> driverMessage() {
        return claim.getStatus().getConditions().stream()
                .map(PersistentVolumeClaimCondition::getMessage)
                .filter(Objects::nonNull)
                .findFirst()
                .map(message -> ClaimTemplates.name(claim) + ": " + message);
    }

    static Quantity capacity(PersistentVolumeClaim claim) {
        return Optional.ofNullable(claim.getStatus())
                .map(status -> status.getCapacity().get(ClaimTemplates.STORAGE))
                .orElseGet(() -> ClaimTemplates.size(claim));
    }

    private String member() {
        return ClaimTemplates.name(claim)
                .substring(Math.min(
                        template.length() + 1, ClaimTemplates.name(claim).length()));
    }

    private static boolean isBound(PersistentVolumeClaim claim) {
        return claim.getStatus() != null
                && "Bound".equals(claim.getStatus().getPhase())
                && claim.getMetadata().getDeletionTimestamp() == null;
    }
}
