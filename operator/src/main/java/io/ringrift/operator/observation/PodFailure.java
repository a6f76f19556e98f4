package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An end of a pod's workers for which their work is to blame, so that it costs an attempt. Drains, preemptions and
 * evictions under node pressure are no such end.
 *
 * @param reason becomes the error of the work items
 * @param since work that the pod has given back from then on is charged too
 * @param until work that was claimed later is not; empty if the kubelet gives no time
 */
public record PodFailure(String reason, Instant since, Optional<Instant> until) {
    /** The kubelet's reason is "Evicted" under node pressure too, so only these messages tell the two apart. */
    private static final Pattern OWN_LIMIT = Pattern.compile(
            "exceeds the limit|exceeds the total limit of containers|exceeded its local ephemeral storage limit");

    /** A worker gives its work back between SIGTERM and its end. */
    private static final Duration BEFORE_THE_END = Duration.ofMinutes(1);

    /** From this restart on, the kubelet waits 20 s and then twice as long each time. */
    private static final int SLOW_RESTART = 2;

    /** Present if the kubelet has evicted the pod for exceeding its own limits on local storage. */
    public static Optional<PodFailure> ofEviction(Pod pod) {
        PodStatus status = pod.getStatus();
        if (status == null
                || !"Evicted".equals(status.getReason())
                || !OWN_LIMIT.matcher(String.valueOf(status.getMessage())).find()) {
            return Optional.empty();
        }
        List<Instant> ends = status.getContainerStatuses().stream()
                .flatMap(container -> end(container.getState()).stream())
                .sorted()
                .toList();
        Instant since = ends.isEmpty()
                ? Instant.parse(pod.getMetadata().getCreationTimestamp())
                : ends.getFirst().minus(BEFORE_THE_END);
        return Optional.of(new PodFailure(
                "The kubelet evicted the pod: " + status.getMessage().strip(),
                since,
                ends.stream().max(Comparator.naturalOrder()).map(PodFailure::roundedUp)));
    }

    /** Present if all containers of the workload wait for a slow restart, so that nothing runs what the pod holds. */
    public static Optional<PodFailure> ofCrashLoop(Pod pod) {
        List<ContainerStatus> containers = containers(pod);
        if (pod.isMarkedForDeletion() || !containers.stream().allMatch(PodFailure::awaitsSlowRestart)) {
            return Optional.empty();
        }
        return containers.stream()
                .flatMap(container -> end(container.getState()).or(() -> end(container.getLastState())).stream())
                .max(Comparator.naturalOrder())
                .map(PodFailure::roundedUp)
                .flatMap(end -> PodTrouble.of(pod)
                        .map(trouble -> new PodFailure("The worker has crashed: " + trouble, end, Optional.of(end))));
    }

    /** Whether some container of the workload waits for a slow restart. */
    public static boolean isCrashLooping(Pod pod) {
        return containers(pod).stream().anyMatch(PodFailure::awaitsSlowRestart);
    }

    /** Why Kubernetes takes the pod away, such as EvictionByEvictionAPI for a drain; empty for a plain deletion. */
    public static Optional<String> disruption(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition ->
                        "DisruptionTarget".equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst()
                .map(PodCondition::getReason);
    }

    private static List<ContainerStatus> containers(Pod pod) {
        return pod.getStatus() == null ? List.of() : pod.getStatus().getContainerStatuses();
    }

    private static boolean awaitsSlowRestart(ContainerStatus container) {
        return Objects.requireNonNullElse(container.getRestartCount(), 0) >= SLOW_RESTART
                && container.getState() != null
                && container.getState().getRunning() == null;
    }

    private static Optional<Instant> end(ContainerState state) {
        return Optional.ofNullable(state)
                .map(ContainerState::getTerminated)
                .map(ContainerStateTerminated::getFinishedAt)
                .map(Instant::parse);
    }

    /** The kubelet cuts off the fraction of a second. */
    private static Instant roundedUp(Instant time) {
        return time.plusSeconds(1);
    }
}
