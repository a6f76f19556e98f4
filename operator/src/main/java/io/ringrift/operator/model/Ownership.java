package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.ringrift.operator.api.RingRiftCluster;
import java.util.Map;
import java.util.Optional;

/** Whose an object is that stands under a name that a cluster needs. What a cluster did not make is neither changed nor deleted. */
public final class Ownership {
    private static final String STRANGER = "was not created by RingRift";

    private Ownership() {}

    /** Whether it was made for that very resource, or for a namesake of it and then left without an owner. */
    public static boolean isOurs(ClusterModel model, HasMetadata object) {
        return stranger(model, object).isEmpty();
    }

    /**
     * Whose it is instead.
     *
     * @return empty: it is the cluster's own; else the end of a sentence such as "belongs to Deployment shop"
     */
    public static Optional<String> stranger(ClusterModel model, HasMetadata object) {
        ObjectMeta metadata = object.getMetadata();
        Optional<OwnerReference> owner = metadata.getOwnerReferences().stream()
                .filter(reference -> Boolean.TRUE.equals(reference.getController()))
                .findFirst();
        if (owner.isPresent()) {
            return owner.filter(reference -> !reference.getUid().equals(model.uid()))
                    .map(reference -> described(model, reference));
        }
        Map<String, String> labels = metadata.getLabels() == null ? Map.of() : metadata.getLabels();
        // A backup that was restored, or a resource deleted with --cascade=orphan, leaves what we made without an
        // owner.
        boolean leftBehind = model.name().equals(labels.get(Labels.CLUSTER))
                && Labels.OPERATOR.equals(labels.get(Labels.MANAGED_BY));
        return leftBehind ? Optional.empty() : Optional.of(STRANGER);
    }

    /** The same of a volume claim: the StatefulSet's controller makes those, with the labels by which it finds its pods, and they outlive the cluster. */
    public static Optional<String> strangerOfClaim(ClusterModel model, HasMetadata claim) {
        return Labels.cluster(claim.getMetadata()).filter(model.name()::equals).isPresent()
                ? Optional.empty()
                : Optional.of(STRANGER);
    }

    /** Whether it was made for an earlier resource of the same name: Kubernetes removes it in a moment, whatever is in it. */
    public static boolean isOfNamesake(ClusterModel model, HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> isNamesake(model, owner) && !owner.getUid().equals(model.uid()));
    }

    private static boolean isNamesake(ClusterModel model, OwnerReference owner) {
        return owner.getKind().equals(RingRiftCluster.KIND) && owner.getName().equals(model.name());
    }

    private static String described(ClusterModel model, OwnerReference owner) {
        return isNamesake(model, owner)
                ? "belongs to an earlier RingRiftCluster of the same name, which Kubernetes is still removing"
                : "belongs to " + owner.getKind() + " " + owner.getName();
    }
}
