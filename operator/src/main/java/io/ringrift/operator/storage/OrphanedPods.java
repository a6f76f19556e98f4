package io.ringrift.operator.storage;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.List;
import java.util.Optional;

/**
 * An agent with a volume keeps the user id that the StatefulSet gave it. While that is being recreated, only its pods
 * still know the id. Pure.
 */
public final class OrphanedPods {
    private OrphanedPods() {}

    /** An agent that runs on a volume without a StatefulSet; empty if the platform chooses the ids anyway. */
    private static Optional<Container> agent(ClusterModel model, List<Pod> pods) {
        if (model.existing().isPresent()
                || model.spec().storage() == null
                || model.platform().assignsUserIds()) {
            return Optional.empty();
        }
        return pods.stream()
                .filter(pod -> !pod.isMarkedForDeletion() && !PodAgent.hasDataInEmptyDir(pod.getSpec()))
                .flatMap(pod -> PodAgent.in(pod.getSpec()).stream())
                .findFirst();
    }

    /** The model to build the StatefulSet from: without one, it gets a stand-in that holds only that agent. */
    public static ClusterModel asWorkloadOf(ClusterModel model, List<Pod> pods) {
        return agent(model, pods)
                .map(agent -> model.with(Optional.of(standIn(agent, pods.size()))))
                .orElse(model);
    }

    private static StatefulSet standIn(Container agent, int replicas) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withNewTemplate()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withContainers(agent)
                .endSpec()
                .endTemplate()
                .endSpec()
                .withNewStatus()
                .withReplicas(replicas)
                .endStatus()
                .build();
    }
}
