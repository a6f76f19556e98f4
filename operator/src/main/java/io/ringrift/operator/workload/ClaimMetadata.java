package io.ringrift.operator.workload;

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
import java.util.regex.Pattern;

/** Decides what a volume claim gets of {@code spec.commonMetadata}. */
public final class ClaimMetadata {
    private ClaimMetadata() {}

    /** Returns nothing if the claim is up to date, or was not made from one of the StatefulSet's claim templates. */
    public static Optional<MetadataChange> change(
            ClusterModel model, List<PersistentVolumeClaim> templates, ObjectMeta claim) {
        return templates.stream()
                .map(PersistentVolumeClaim::getMetadata)
                .filter(template ->
                        claim.getName().matches(Pattern.quote(template.getName() + "-" + model.name()) + "-[0-9]+"))
                .findFirst()
                .flatMap(template -> MetadataChange.between(claim, wanted(model, template)));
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
