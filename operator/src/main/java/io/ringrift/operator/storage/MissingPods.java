package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.model.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Stands in for the StatefulSet's controller after a claim template was added. The controller tries to add the volume
 * to the first running pod that lacks it, which Kubernetes forbids, and never reaches the higher ordinals. Without
 * this class, a pod that is evicted or lost would not return until all pods before it were replaced. Pure.
 */
public final class MissingPods {
    private MissingPods() {}

    /**
     * The claims and pods that the controller would create if it got that far, each pod after its claims. A claim may
     * exist already.
     */
    public static List<List<HasMetadata>> of(ClusterModel model, List<Pod> live) {
        List<PersistentVolumeClaim> templates = ClaimTemplates.existing(model);
        Optional<StatefulSet> workload =
                model.existing().filter(set -> !templates.isEmpty() && Ownership.isOurs(model, set) && isInCharge(set));
        if (workload.isEmpty()) {
            return List.of();
        }
        Map<String, Pod> pods = live.stream()
                .collect(Collectors.toMap(pod -> pod.getMetadata().getName(), pod -> pod, (one, other) -> one));
        List<List<HasMetadata>> missing = new ArrayList<>();
        boolean blocked = false;
        int replicas =
                Math.min(model.runningMembers().size(), workload.get().getSpec().getReplicas());
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            String member = model.members().get(ordinal);
            Pod pod = pods.get(member);
            if (pod != null && lacksClaim(pod, templates)) {
                blocked = true;
            } else if (blocked && (pod == null || pod.getSpec().getNodeName() == null)) {
                List<HasMetadata> objects = new ArrayList<>();
                templates.forEach(template -> objects.add(ClaimTemplates.claimOf(model, template, member)));
                if (pod == null) {
                    objects.add(pod(workload.get(), member, ordinal));
                }
                missing.add(objects);
            }
        }
        return missing;
    }

    private static boolean isInCharge(StatefulSet workload) {
        return !workload.isMarkedForDeletion() && Revisions.ofTemplate(workload).isPresent();
    }

    private static boolean lacksClaim(Pod pod, List<PersistentVolumeClaim> templates) {
        List<String> claimed = pod.getSpec().getVolumes().stream()
                .filter(volume -> volume.getPersistentVolumeClaim() != null)
                .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
                .toList();
        return templates.stream()
                .map(template ->
                        ClaimTemplates.claimName(template, pod.getMetadata().getName()))
                .anyMatch(claim -> !claimed.contains(claim));
    }

    /** The pod that the controller makes from the present template. */
    public static Pod pod(StatefulSet workload, String member, int ordinal) {
        PodTemplateSpec template = workload.getSpec().getTemplate();
        List<PersistentVolumeClaim> claims = workload.getSpec().getVolumeClaimTemplates();
        List<Volume> volumes = new ArrayList<>();
        claims.forEach(claim -> volumes.add(new VolumeBuilder()
                .withName(ClaimTemplates.name(claim))
                .withNewPersistentVolumeClaim(ClaimTemplates.claimName(claim, member), null)
                .build()));
        template.getSpec().getVolumes().stream()
                .filter(volume -> ClaimTemplates.named(claims, volume.getName()).isEmpty())
                .forEach(volumes::add);
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace(workload.getMetadata().getNamespace())
                .withName(member)
                .withGenerateName(workload.getMetadata().getName() + "-")
                .withAnnotations(template.getMetadata().getAnnotations())
                .withFinalizers(template.getMetadata().getFinalizers())
                .withLabels(template.getMetadata().getLabels())
                .addToLabels(Labels.POD_NAME, member)
                .addToLabels("apps.kubernetes.io/pod-index", Integer.toString(ordinal))
                .addToLabels("controller-revision-hash", workload.getStatus().getUpdateRevision())
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withApiVersion(workload.getApiVersion())
                        .withKind(workload.getKind())
                        .withName(workload.getMetadata().getName())
                        .withUid(workload.getMetadata().getUid())
                        .withController(true)
                        .build())
                .endMetadata()
                .withNewSpecLike(template.getSpec())
                .withHostname(member)
                .withSubdomain(workload.getSpec().getServiceName())
                .withVolumes(volumes)
                .endSpec()
                .build();
    }
}
