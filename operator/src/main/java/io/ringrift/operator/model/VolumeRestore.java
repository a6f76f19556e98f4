package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes pods that Velero's file-system backup restores. Velero fills their volumes only while its init container
 * waits in them. A replacement would lack that container, and start on empty or half-filled volumes.
 */
public final class VolumeRestore {
    /** The second name is that of Velero before 1.10. */
    private static final Set<String> WAITING_CONTAINERS = Set.of("restore-wait", "restic-wait");

    private VolumeRestore() {}

    /** Whether the pod's volumes are still being filled, so that it must not be replaced. */
    public static boolean isUnderWay(Pod pod) {
        return isRestored(pod) && !pod.isMarkedForDeletion() && !hasFinished(pod);
    }

    /**
     * Returns the agent's image in pods that a backup has brought back before their StatefulSet. A newer default image
     * would make all of them outdated.
     */
    public static Optional<String> agentImage(List<Pod> pods) {
        return pods.stream()
                .filter(pod -> isRestored(pod) && !pod.isMarkedForDeletion())
                .flatMap(pod -> PodAgent.in(pod.getSpec()).stream())
                .flatMap(agent -> Stream.ofNullable(agent.getImage()))
                .findFirst();
    }

    /** The operator's cache lists a pod's init containers among its containers. */
    private static boolean isRestored(Pod pod) {
        return Stream.ofNullable(pod.getSpec())
                .flatMap(spec -> Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()))
                .anyMatch(container -> WAITING_CONTAINERS.contains(container.getName()));
    }

    private static boolean hasFinished(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getInitContainerStatuses().stream())
                .filter(container -> WAITING_CONTAINERS.contains(container.getName()))
                .map(ContainerStatus::getState)
                .anyMatch(state -> state != null
                        && state.getTerminated() != null
                        && state.getTerminated().getExitCode() == 0);
    }
}
