package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.storage.ClaimTemplates;
import io.ringrift.operator.storage.StorageOrigin;

/** The pods of a cluster. */
public final class DesiredStatefulSet {
    /** A downscaler would stop the pods, and the operator start them again, all night. */
    private static final String NO_DOWNSCALING = "downscaler/exclude";

    private DesiredStatefulSet() {}

    public static StatefulSet of(ClusterModel model) {
        ObjectMeta common = model.metadata(model.name());
        return new StatefulSetBuilder()
                .withNewMetadataLike(common)
                .addToAnnotations(NO_DOWNSCALING, common.getAnnotations().getOrDefault(NO_DOWNSCALING, "true"))
                .addToAnnotations(StorageOrigin.annotations(model))
                .addToAnnotations(TemplateAdditions.INHERITED, TemplateAdditions.inherited(model))
                .addToAnnotations(Reloader.exclusions(model))
                .endMetadata()
                .withNewSpec()
                .withReplicas(model.runningMembers().size())
                .withServiceName(model.peersService())
                // Members need each other to become ready; one after the other would take as long as all of them.
                .withPodManagementPolicy("Parallel")
                .withNewSelector()
                .withMatchLabels(model.selector())
                .endSelector()
                // The operator replaces pods itself when the template changes (package roll): leader last, majority
                // kept.
                .withNewUpdateStrategy()
                .withType("OnDelete")
                .endUpdateStrategy()
                // Volumes hold what Raft acknowledged. They outlive a cluster that is scaled down or deleted.
                .withNewPersistentVolumeClaimRetentionPolicy("Retain", "Retain")
                .withTemplate(PodTemplate.of(model))
                .withVolumeClaimTemplates(ClaimTemplates.of(model))
                .endSpec()
                .build();
    }
}
