package io.ringrift.operator.suspension;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.observation.Disruptions;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next step of giving a new agent image to the pods that a suspension keeps. Only the agent's container restarts, so
 * the emptyDir and the jobs stay. Otherwise nobody who rolled back because of a faulty agent could repair it.
 */
public sealed interface AgentUpdate {
    /** Has the agent's restart count before the change, a space, and the new image. */
    String ANNOTATION = Disruptions.AGENT_UPDATED;

    /** An agent that has run for a shorter time may still turn out to be broken. */
    Duration MIN_RUNNING = Duration.ofSeconds(10);

    /** What is done or waited for, as the end of a sentence. */
    String describe();

    /**
     * Sets the image of one pod's agent.
     *
     * @param sidecar whether the agent is an init container
     * @param note the value of {@link #ANNOTATION}
     */
    record SetImage(RollPod pod, boolean sidecar, String image, String note) implements AgentUpdate {
        @Override
        public String describe() {
            return "the agent of " + pod.name() + " restarts in place with " + image;
        }
    }

    /** One agent at a time is updated, so that a broken image costs one. */
    record Wait(String pod) implements AgentUpdate {
        @Override
        public String describe() {
            return "waiting for the agent of " + pod + " to restart in place with the new image and stay up";
        }
    }

    /**
     * Returns nothing if every kept pod has the image.
     *
     * @param roll with the verdicts on work
     * @param pods all that carry the cluster's label
     */
    static Optional<AgentUpdate> next(
            SuspensionStatus suspension, RollView roll, List<Pod> pods, String image, Instant now) {
        // A voter that restarts forgets who held work.
        Instant askedBy = Instant.parse(suspension.since()).plus(SuspensionPlanner.WAIT_FOR_ALL_VOTERS.multipliedBy(2));
        boolean asked = suspension.wasRead() || now.isAfter(askedBy);
        if (roll.paused() || !asked || Cause.of(suspension) == Cause.RESUMING) {
            return Optional.empty();
        }
        Map<String, Pod> byUid =
                pods.stream().collect(Collectors.toMap(pod -> pod.getMetadata().getUid(), pod -> pod));
        List<RollPod> kept = roll.pods().values().stream()
                .filter(pod -> pod.outdated() && !pod.leaving() && byUid.containsKey(pod.uid()))
                .filter(pod ->
                        roll.kept().contains(pod) || roll.work().of(pod.name()).mayHoldAwaitedWork())
                .filter(pod -> agent(byUid.get(pod.uid())).isPresent())
                .sorted(Comparator.comparing(RollPod::answers).thenComparing(RollPlanner.order(roll)))
                .toList();
        return kept.stream()
                .filter(pod -> isRestarting(pod, byUid.get(pod.uid()), image, now))
                .<AgentUpdate>map(pod -> new Wait(pod.name()))
                .findFirst()
                .or(() -> kept.stream()
                        .filter(pod -> lacks(byUid.get(pod.uid()), image))
                        .map(pod -> setImage(pod, byUid.get(pod.uid()), image))
                        .findFirst());
    }

    private static AgentUpdate setImage(RollPod member, Pod pod, String image) {
        ContainerStatus agent = agent(pod).orElseThrow();
        boolean sidecar = pod.getStatus().getInitContainerStatuses().contains(agent);
        return new SetImage(member, sidecar, image, restarts(agent) + " " + image);
    }

    /** The annotation counts too, because a webhook may rewrite the name of the image. */
    private static boolean lacks(Pod pod, String image) {
        return !note(pod).endsWith(" " + image)
                && !PodAgent.in(pod.getSpec()).map(Container::getImage).equals(Optional.of(image));
    }

    private static boolean isRestarting(RollPod member, Pod pod, String image, Instant now) {
        ContainerStatus agent = agent(pod).orElseThrow();
        boolean runs = !note(pod).equals(restarts(agent) + " " + image)
                && member.answers()
                && Optional.ofNullable(agent.getState())
                        .map(ContainerState::getRunning)
                        .map(ContainerStateRunning::getStartedAt)
                        .filter(start -> Instant.parse(start).plus(MIN_RUNNING).isBefore(now))
                        .isPresent();
        return note(pod).endsWith(" " + image) && !runs;
    }

    private static String note(Pod pod) {
        return Objects.requireNonNullElse(pod.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault(ANNOTATION, "");
    }

    private static int restarts(ContainerStatus agent) {
        return Objects.requireNonNullElse(agent.getRestartCount(), 0);
    }

    private static Optional<ContainerStatus> agent(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> Stream.concat(
                        status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream()))
                .filter(container -> PodAgent.CONTAINER.equals(container.getName()))
                .findFirst();
    }
}
