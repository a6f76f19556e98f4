package io.ringrift.operator.pool;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.observation.PodObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One pod of a pool.
 *
 * @param template the digest of the template that it was made from
 * @param until when a pod that has ended may be replaced, or one that is leaving no longer counts
 * @param trouble why it does not run, as a clause
 */
public record PoolPod(
        String name, State state, String template, Instant created, Instant until, Optional<String> trouble) {

    /** A pod on a dead node never finishes terminating, and must not hold its place for ever. */
    private static final Duration OVERDUE = Duration.ofMinutes(5);

    /** A pod that has ended is replaced only at this age, so that pods which end at once cause no fast loop. */
    private static final Duration SHORTEST_LIFE = Duration.ofMinutes(1);

    private static final Duration SHORTEST_LIFE_IF_NEVER_READY = Duration.ofMinutes(5);

    /** Where a pod is in its life. Of two idle pods, the one whose state comes first here is removed first. */
    public enum State {
        /** The kubelet has given it up, for instance by an eviction. */
        ENDED,
        /** Its node does not answer. Kubernetes takes minutes to give such a pod up. */
        LOST,
        UNSCHEDULED,
        STARTING,
        READY,
        /** The operator has created it, and the watch has not shown it yet. */
        EXPECTED,
        LEAVING
    }

    public static PoolPod of(Pod pod) {
        PodObservation seen = PodObservation.of(pod);
        String template = pod.getMetadata().getAnnotations().getOrDefault(Labels.TEMPLATE, "");
        var running = new PoolPod(seen.name(), state(seen), template, seen.created(), Instant.MAX, seen.trouble());
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        if (seen.leaving()) {
            return running.leavingAt(seen.endsBy().orElseThrow());
        }
        if (!"Failed".equals(status.getPhase()) && !"Succeeded".equals(status.getPhase())) {
            return isLost(pod, status)
                    ? new PoolPod(
                            seen.name(),
                            State.LOST,
                            template,
                            seen.created(),
                            Instant.MAX,
                            Optional.of("its node does not answer"))
                    : running;
        }
        Instant until = seen.created().plus(seen.everReady() ? SHORTEST_LIFE : SHORTEST_LIFE_IF_NEVER_READY);
        String why = Stream.of("has ended", status.getReason(), status.getMessage())
                .filter(Objects::nonNull)
                .collect(Collectors.joining(": "));
        return new PoolPod(seen.name(), State.ENDED, template, seen.created(), until, Optional.of(why));
    }

    public static PoolPod expected(String name, String template, Instant now) {
        return new PoolPod(name, State.EXPECTED, template, now, Instant.MAX, Optional.empty());
    }

    /** The same pod once it is terminating and should be gone at that time. */
    public PoolPod leavingAt(Instant end) {
        return new PoolPod(name, State.LEAVING, template, created, end.plus(OVERDUE), Optional.empty());
    }

    public boolean isReady() {
        return state == State.READY;
    }

    public boolean isLeaving() {
        return state == State.LEAVING;
    }

    /** Whether it counts against the pool's maximum. */
    public boolean takesPlace(Instant now) {
        return !isLeaving() || now.isBefore(until);
    }

    /** Whether a worker may be running in it. */
    boolean mayWork() {
        return state != State.ENDED && state != State.UNSCHEDULED;
    }

    /** For a silent node, Kubernetes withdraws the pod's readiness and leaves what the kubelet said of its containers. */
    private static boolean isLost(Pod pod, PodStatus status) {
        Set<String> conditions = status.getConditions().stream()
                .map(condition -> condition.getType() + "=" + condition.getStatus())
                .collect(Collectors.toSet());
        return conditions.containsAll(Set.of("Ready=False", "ContainersReady=True"))
                && pod.getSpec().getReadinessGates().isEmpty();
    }

    private static State state(PodObservation pod) {
        if (pod.node().isEmpty()) {
            return State.UNSCHEDULED;
        }
        return pod.ready() ? State.READY : State.STARTING;
    }
}
