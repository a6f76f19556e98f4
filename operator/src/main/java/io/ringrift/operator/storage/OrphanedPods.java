package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.List;
import java.util.Optional;

/**
 * An agent with a volume keeps the user id and the fsGroup that the StatefulSet gave it. While that is being recreated, only its pods
 * still know them. Pure.
 */
public final class OrphanedPods {
    private OrphanedPods() {}

    /** A pod whose agent runs on a volume without a StatefulSet; empty if the platform chooses the ids anyway. */
    private static Optional<PodSpec> onVolume(ClusterModel model, List<Pod> pods) {
        if (model.existing().isPresent()
                || model.spec().storage() == null
                || model.platform().assignsUserIds()) {
            return Optional.empty();
        }
        return pods.stream()
                .filter(pod -> !pod.isMarkedForDeletion() && !PodAgent.hasDataInEmptyDir(pod.getSpec()))
                .map(Pod::getSpec)
                .filter(pod -> PodAgent.in(pod).isPresent())
                .findFirst();
    }

    /** The model to build the StatefulSet from: without one, it gets a stand-in that holds only that pod's containers, volumes and ids. */
    public static ClusterModel asWorkloadOf(ClusterModel model, List<Pod> pods) {
        return onVolume(model, pods)
                .map(pod -> model.with(Optional.of(standIn(pod, pods.size()))))
                .orElse(model);
    }

    private static StatefulSet standIn(PodSpec pod, int replicas) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withNewTemplate()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withInitContainers(pod.getInitContainers())
                .withContainers(pod.getContainers())
                .withVolumes(pod.getVolumes())
                .withSecurityContext(pod.getSecurityContext())
                .endSpec()
                .endTemplate()
                .endSpec()
                .withNewStatus()
                .withReplicas(replicas)
                .endStatus()
                .build();
    }
}
