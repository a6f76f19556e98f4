package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.model.PodAgent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The state of a pod's own containers, without the agent, other init containers, and those that have finished for good.
 *
 * @param running all run and have passed their startup probes
 * @param ready all are ready
 * @param restartedAt when a container last began to run again, by its node's clock
 */
public record WorkloadState(boolean running, boolean ready, Optional<Instant> restartedAt) {
    /** Of a pod whose kubelet has reported nothing, or whose containers are down. */
    public static final WorkloadState DOWN = new WorkloadState(false, false, Optional.empty());

    static WorkloadState of(Pod pod) {
        if (pod.getStatus() == null || pod.getStatus().getContainerStatuses().isEmpty()) {
            return DOWN;
        }
        List<ContainerStatus> containers = pod.getStatus().getContainerStatuses().stream()
                .filter(container -> !PodAgent.CONTAINER.equals(container.getName()))
                .filter(container -> !hasFinished(pod, container))
                .toList();
        return new WorkloadState(
                containers.stream().map(StartedContainers::start).allMatch(Optional::isPresent),
                containers.stream().allMatch(container -> Boolean.TRUE.equals(container.getReady())),
                containers.stream()
                        .filter(container -> Objects.requireNonNullElse(container.getRestartCount(), 0) > 0)
                        .flatMap(container -> StartedContainers.start(container).stream())
                        .max(Comparator.naturalOrder()));
    }

    /** A container with a restart policy of its own may end normally, and then never runs again. */
    private static boolean hasFinished(Pod pod, ContainerStatus status) {
        return StartedContainers.isDone(status)
                && pod.getSpec().getContainers().stream()
                        .filter(container -> container.getName().equals(status.getName()))
                        .map(Container::getRestartPolicy)
                        .anyMatch(policy -> "Never".equals(policy) || "OnFailure".equals(policy));
    }
}
