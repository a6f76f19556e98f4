package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.StorageSpec;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.model.Quantities;
import java.util.Map;
import java.util.Optional;

/**
 * From which {@code spec.storage} a StatefulSet or a volume claim was made. Neither can be changed, so a correction replaces them. An annotation tells,
 * not their fields: admission fills in and rewrites those, and what replaced them would differ again. Pure.
 */
public final class StorageOrigin {
    private static final String ANNOTATION = Labels.PREFIX + "storage";

    private StorageOrigin() {}

    /** For what is made now; empty without storage. */
    public static Map<String, String> annotations(ClusterModel model) {
        return wanted(model).map(origin -> Map.of(ANNOTATION, origin)).orElse(Map.of());
    }

    /**
     * The cluster's StatefulSet, if it makes claims for another {@code spec.storage}. One of an earlier version is none: it gets the annotation before
     * a correction is allowed.
     */
    public static Optional<StatefulSet> outdatedWorkload(ClusterModel model) {
        return model.existing()
                .filter(workload -> Ownership.isOurs(model, workload))
                .filter(workload -> of(workload).isPresent() && !of(workload).equals(wanted(model)));
    }

    /** Whether the claim was made for another {@code spec.storage}, and nothing is lost with it. */
    public static boolean isDisposable(ClusterModel model, PersistentVolumeClaim claim) {
        boolean outdated =
                wanted(model).isEmpty() || (isReplaced(model) && !of(claim).equals(wanted(model)));
        return outdated
                && isEmpty(claim.getSpec())
                && claim.getMetadata().getDeletionTimestamp() == null
                && Ownership.isOurs(model, claim);
    }

    /** Whether the claim is bound, or names the volume that it is to be bound to. */
    public static boolean hasVolume(PersistentVolumeClaimSpec claim) {
        return claim.getVolumeName() != null && !claim.getVolumeName().isEmpty();
    }

    /** Whoever restores a backup makes claims that wait for their content. */
    public static boolean isEmpty(PersistentVolumeClaimSpec claim) {
        return !hasVolume(claim)
                && claim.getDataSource() == null
                && claim.getDataSourceRef() == null
                && claim.getSelector() == null;
    }

    /** Whether a claim that is deleted comes back as it is wanted. */
    private static boolean isReplaced(ClusterModel model) {
        return outdatedWorkload(model).isPresent()
                || model.existing().stream()
                        .flatMap(workload -> workload.getSpec().getVolumeClaimTemplates().stream())
                        .anyMatch(template -> of(template).equals(wanted(model)));
    }

    private static Optional<String> wanted(ClusterModel model) {
        return Optional.ofNullable(model.spec().storage()).map(StorageOrigin::text);
    }

    private static String text(StorageSpec storage) {
        String size = Quantities.canonical(new Quantity(storage.size())).toString();
        return storage.storageClassName() == null ? size : size + " of " + storage.storageClassName();
    }

    private static Optional<String> of(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getAnnotations()).map(all -> all.get(ANNOTATION));
    }
}
