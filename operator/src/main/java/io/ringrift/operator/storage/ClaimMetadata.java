package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.MetadataChange;
import io.ringrift.operator.model.UserMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides what a volume claim gets of {@code spec.commonMetadata}. */
public final class ClaimMetadata {
    private ClaimMetadata() {}

    /** Returns nothing if the claim is up to date, or was not made from one of the StatefulSet's claim templates. */
    public static Optional<MetadataChange> change(
            ClusterModel model, List<PersistentVolumeClaim> templates, PersistentVolumeClaim claim) {
        return ClaimTemplates.templateOf(model, claim)
                .flatMap(name -> ClaimTemplates.named(templates, name))
                .flatMap(
                        template -> MetadataChange.between(claim.getMetadata(), wanted(model, template.getMetadata())));
    }

    /** The template's annotations win: one of them keeps Argo CD from deleting the claim. */
    private static ObjectMeta wanted(ClusterModel model, ObjectMeta template) {
        UserMetadata common = UserMetadata.of(model.spec());
        Map<String, String> labels = new TreeMap<>(common.labels());
        labels.remove(Labels.INSTANCE);
        return new ObjectMetaBuilder(new UserMetadata(labels, common.annotations()).addedTo(template))
                .addToAnnotations(template.getAnnotations())
                .build();
    }
}
