package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.StorageSpec;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Quantities;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells from which {@code spec.storage} and {@code spec.volumeClaimTemplates} a StatefulSet or a claim was made.
 * Annotations record it, because admission may rewrite the fields, and a replacement would then differ again. Pure.
 */
public final class StorageOrigin {
    private static final String SIZE_AND_CLASS = Labels.PREFIX + "storage";
    private static final String TEMPLATES = Labels.PREFIX + "claim-templates";
    private static final String OF = " of ";

    private StorageOrigin() {}

    /** The annotations of a StatefulSet that is made now; empty if it has no claims. */
    public static Map<String, String> annotations(ClusterModel model) {
        Map<String, String> origin = new TreeMap<>();
        Optional.ofNullable(model.spec().storage()).map(StorageOrigin::of).ifPresent(origin::putAll);
        List<PersistentVolumeClaim> templates = model.spec().knownClaimTemplates();
        if (!templates.isEmpty()) {
            origin.put(TEMPLATES, Digest.ofJson(templates));
        }
        return origin;
    }

    static Map<String, String> of(StorageSpec storage) {
        return Map.of(SIZE_AND_CLASS, text(new Quantity(storage.size()), storage.storageClassName()));
    }

    static Map<String, String> ofTemplate(PersistentVolumeClaim template) {
        return Map.of(
                SIZE_AND_CLASS,
                text(ClaimTemplates.size(template), template.getSpec().getStorageClassName()),
                TEMPLATES,
                Digest.ofJson(template));
    }

    /** The cluster's StatefulSet, if it makes other claims than the resource asks for. */
    public static Optional<StatefulSet> outdatedWorkload(ClusterModel model) {
        return model.existing()
                .filter(workload -> Ownership.isOurs(model, workload))
                .filter(workload -> isOutdated(model, recorded(workload)));
    }

    /** The first release wrote no annotation, so only its claim template shows that the size was raised. */
    private static boolean isOutdated(ClusterModel model, Map<String, String> recorded) {
        Optional<PersistentVolumeClaim> data =
                ClaimTemplates.named(ClaimTemplates.existing(model), PodAgent.DATA_VOLUME);
        if (!recorded.isEmpty() || data.isEmpty()) {
            return !recorded.equals(annotations(model));
        }
        StorageSpec storage = model.spec().storage();
        return !model.spec().knownClaimTemplates().isEmpty()
                || (storage != null
                        && ClaimTemplates.isLess(ClaimTemplates.size(data.get()), new Quantity(storage.size())));
    }

    /** Whether the claim was made from an earlier spec, and nothing is lost with it. */
    public static boolean isDisposable(ClusterModel model, PersistentVolumeClaim claim) {
        return ClaimTemplates.templateOf(model, claim)
                        .filter(template -> isOutdated(model, claim, template))
                        .isPresent()
                && isEmpty(claim.getSpec())
                && claim.getMetadata().getDeletionTimestamp() == null
                && Ownership.isOurs(model, claim);
    }

    private static boolean isOutdated(ClusterModel model, PersistentVolumeClaim claim, String template) {
        return ClaimTemplates.named(ClaimTemplates.wanted(model), template)
                .map(wanted -> isReplaced(model, wanted) && !recorded(claim).equals(recorded(wanted)))
                .orElseGet(() -> template.equals(PodAgent.DATA_VOLUME)
                        || !recorded(claim).isEmpty());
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

    /** The storage class that the template's author named; empty for the default class. */
    static Optional<String> storageClass(PersistentVolumeClaim template) {
        return Optional.ofNullable(recorded(template).get(SIZE_AND_CLASS))
                .filter(text -> text.contains(OF))
                .map(text -> text.substring(text.indexOf(OF) + OF.length()));
    }

    /** Whether a claim that is deleted comes back as it is wanted. */
    private static boolean isReplaced(ClusterModel model, PersistentVolumeClaim wanted) {
        return outdatedWorkload(model).isPresent()
                || ClaimTemplates.named(ClaimTemplates.existing(model), ClaimTemplates.name(wanted))
                        .filter(template -> recorded(template).equals(recorded(wanted)))
                        .isPresent();
    }

    private static String text(Quantity size, String storageClass) {
        return Quantities.canonical(size) + (storageClass == null ? "" : OF + storageClass);
    }

    private static Map<String, String> recorded(HasMetadata object) {
        Map<String, String> origin = new TreeMap<>();
        Optional.ofNullable(object.getMetadata().getAnnotations()).ifPresent(origin::putAll);
        origin.keySet().retainAll(List.of(SIZE_AND_CLASS, TEMPLATES));
        return origin;
    }
}
