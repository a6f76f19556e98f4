package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.UnpublishedImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Why a pod does not start, in Kubernetes' own words, as a clause behind the pod's name. Free of counts and times, so that the same trouble
 * reads the same with each try of the kubelet.
 */
final class PodTrouble {
    private static final int LONGEST_WORDS = 300;

    /** Java ends the agent with this code, and Kubernetes calls it only an error. */
    private static final int AGENT_OUT_OF_MEMORY = 3;

    private static final Set<String> IMAGE =
            Set.of("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError");

    /** What every pod passes through. */
    private static final Set<String> ORDINARY = Set.of("ContainerCreating", "PodInitializing");

    private PodTrouble() {}

    /** Empty where nothing is known to be wrong: it may simply need another moment. */
    static Optional<String> of(Pod pod) {
        if (pod.getStatus() == null) {
            return Optional.empty();
        }
        return unscheduled(pod)
                .map(condition -> "not scheduled" + because(withoutPreemption(condition.getMessage())))
                .or(() -> containers(pod)
                        .flatMap(container -> of(container, pod).stream())
                        .findFirst());
    }

    /** Every container that the kubelet tells of, the agent's first. */
    static Stream<ContainerStatus> containers(Pod pod) {
        return pod.getStatus() == null
                ? Stream.empty()
                : Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream());
    }

    static Optional<PodCondition> unscheduled(Pod pod) {
        List<PodCondition> conditions =
                pod.getStatus() == null ? List.of() : pod.getStatus().getConditions();
        return conditions.stream()
                .filter(condition ->
                        "PodScheduled".equals(condition.getType()) && "False".equals(condition.getStatus()))
                .findFirst();
    }

    /** What follows says of each node once more that evicting others would not help. */
    private static String withoutPreemption(String message) {
        int preemption = message == null ? -1 : message.indexOf(" preemption:");
        return preemption < 0 ? message : message.substring(0, preemption).replaceFirst(",$", "");
    }

    private static Optional<String> of(ContainerStatus container, Pod pod) {
        ContainerStateWaiting waiting = Optional.ofNullable(container.getState())
                .map(ContainerState::getWaiting)
                .orElse(null);
        if (waiting != null && waiting.getReason() != null && IMAGE.contains(waiting.getReason())) {
            // After an update in place, the status still names the image that ran before.
            String image = Optional.ofNullable(pod.getSpec())
                    .flatMap(PodAgent::in)
                    .filter(agent -> agent.getName().equals(container.getName()))
                    .map(Container::getImage)
                    .orElse(container.getImage());
            boolean unpublished = waiting.getReason().equals("ErrImageNeverPull")
                    && PodAgent.CONTAINER.equals(container.getName())
                    && UnpublishedImage.is(image);
            return Optional.of("image " + image + " of container " + container.getName() + " cannot be pulled"
                    + because(unpublished ? UnpublishedImage.ADVICE : cause(waiting.getMessage())));
        }
        if (Boolean.TRUE.equals(container.getReady())) {
            return Optional.empty();
        }
        Optional<String> ended = ended(container);
        if (ended.isPresent()) {
            return ended;
        }
        return Optional.ofNullable(waiting)
                .filter(state -> state.getReason() != null && !ORDINARY.contains(state.getReason()))
                .map(state -> "container " + container.getName() + " does not start (" + state.getReason() + ")"
                        + because(state.getMessage()));
    }

    /** Of a container that ends, is waited for and runs again in turns the end is what counts, in each of the three. */
    private static Optional<String> ended(ContainerStatus container) {
        return Stream.of(container.getState(), container.getLastState())
                .filter(state -> state != null && state.getTerminated() != null)
                .map(ContainerState::getTerminated)
                .filter(end -> end.getExitCode() != 0 || container.getRestartCount() > 0)
                .findFirst()
                .map(end -> "container " + container.getName() + " terminated" + how(container, end));
    }

    private static String how(ContainerStatus container, ContainerStateTerminated end) {
        if (PodAgent.CONTAINER.equals(container.getName()) && end.getExitCode() == AGENT_OUT_OF_MEMORY) {
            return " with exit code " + end.getExitCode() + " (out of memory)";
        }
        String reason = end.getReason() == null || end.getReason().equals("Error") ? "" : " (" + end.getReason() + ")";
        return " with exit code " + end.getExitCode() + reason + because(end.getMessage());
    }

    /** The kubelet says it with the first failure in one way, and with all others after a preface. */
    private static String cause(String message) {
        int preface = message == null ? -1 : message.indexOf("ErrImagePull: ");
        return preface < 0 ? message : message.substring(preface + "ErrImagePull: ".length());
    }

    private static String because(String message) {
        if (message == null || message.isBlank()) {
            return "";
        }
        String line = message.strip().lines().findFirst().orElse("").strip();
        return ": " + (line.length() <= LONGEST_WORDS ? line : line.substring(0, LONGEST_WORDS) + "...");
    }
}
