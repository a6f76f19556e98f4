package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.model.PodAgent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a pod works as far as that can be told without the workload's readiness. */
final class StartedContainers {
    private StartedContainers() {}

    /**
     * When the last container began to run, by the node's clock, so that one that keeps crashing never looks settled.
     *
     * @return empty unless the agent is ready, and every container runs and has passed its startup probe
     */
    static Optional<Instant> since(Pod pod) {
        boolean agentReady = PodTrouble.containers(pod)
                .anyMatch(container ->
                        PodAgent.CONTAINER.equals(container.getName()) && Boolean.TRUE.equals(container.getReady()));
        if (!agentReady) {
            return Optional.empty();
        }
        List<Optional<Instant>> starts = Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream().filter(container -> !isDone(container)),
                        pod.getStatus().getContainerStatuses().stream())
                .map(StartedContainers::start)
                .toList();
        return starts.stream().allMatch(Optional::isPresent)
                ? starts.stream().flatMap(Optional::stream).max(Comparator.naturalOrder())
                : Optional.empty();
    }

    static boolean isDone(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .map(ContainerState::getTerminated)
                .filter(end -> end.getExitCode() == 0)
                .isPresent();
    }

    /** Empty unless the container runs and has passed its startup probe. */
    static Optional<Instant> start(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .filter(state -> Boolean.TRUE.equals(container.getStarted()))
                .map(ContainerState::getRunning)
                .map(ContainerStateRunning::getStartedAt)
                .map(Instant::parse);
    }
}
