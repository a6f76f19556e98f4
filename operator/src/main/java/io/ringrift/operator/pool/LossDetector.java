package io.ringrift.operator.pool;

import io.ringrift.operator.model.Labels;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.MemberStates;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which pods of one pool are lost with their node, long before Kubernetes does. A living kubelet reports a dead
 * agent within a second or two, so an agent that the members have declared failed and Kubernetes still believes to run
 * is on a silent host. A pod that holds work is never lost: the leader takes work away only from a host that it has
 * probed in vain. The verdict is final, so one partition replaces a pod once. Pure, and not thread-safe.
 */
public final class LossDetector {
    /** Time for a living kubelet to report, and for a very short partition to end. */
    private static final Duration FAILED_FOR = Duration.ofSeconds(4);

    /** An agent says goodbye some seconds before the kubelet reports its end and the reason. */
    private static final Duration LEFT_FOR = Duration.ofSeconds(20);

    /** The scheduler uses a crashed node until Kubernetes has noticed. A living kubelet accepts a pod within a second. */
    private static final Duration UNACCEPTED_FOR = Duration.ofSeconds(15);

    /** A node that keeps coming back gets about as long as Kubernetes gives it, or each outage would replace its pods. */
    private static final Duration FLAPPING_FOR = Duration.ofMinutes(1);

    private static final Duration FLAPPING_WINDOW = Duration.ofMinutes(5);
    private static final int FLAPPING_OUTAGES = 2;

    private static final Duration JOIN_WITHIN = Duration.ofSeconds(20);
    private static final String NOT_JOINED =
            "its agent runs, but has not become a member. If a NetworkPolicy denies egress,"
                    + " allow DNS for pods with the label " + Labels.POOL_OF + " (docs/operate/platforms.md)";

    private final Map<String, Instant> unknownSince = new HashMap<>();
    private final Map<String, Instant> silentSince = new HashMap<>();
    private final Set<String> lost = new HashSet<>();
    private final List<Outage> outages = new ArrayList<>();

    private record Outage(Optional<String> node, Instant time) {}

    /**
     * What is known beside the pods.
     *
     * @param members empty if no agent has answered
     * @param pinned the template names a node, so a pod that never ran would be replaced by another on the same one
     */
    public record Evidence(Optional<MemberStates> members, QueueObservation queue, NodeView nodes, boolean pinned) {}

    /** Whether a verdict may be due soon, so that the members' view should be fresh. */
    public boolean hasSuspects() {
        return !silentSince.isEmpty();
    }

    /** Returns the same pods, with those marked that are lost. */
    public List<PoolPod> judge(List<PoolPod> pods, Evidence evidence, Instant now) {
        Set<String> names = pods.stream().map(PoolPod::name).collect(Collectors.toSet());
        unknownSince.keySet().retainAll(names);
        silentSince.keySet().retainAll(names);
        lost.retainAll(names);
        outages.removeIf(outage -> outage.time().plus(FLAPPING_WINDOW).isBefore(now));
        // Without a leader or a majority, the agent that was asked may itself be the one that is cut off.
        Optional<MemberStates> members = evidence.members()
                .filter(view -> view.seesMajority() || evidence.queue() instanceof QueueObservation.Read);
        if (members.isEmpty()) {
            unknownSince.clear();
            silentSince.clear();
        }
        return pods.stream()
                .map(pod -> pod.lost() || lost.contains(pod.name())
                        ? pod.withLost(true)
                        : members.map(view -> judge(pod, view, evidence, now)).orElse(pod))
                .toList();
    }

    private PoolPod judge(PoolPod pod, MemberStates members, Evidence evidence, Instant now) {
        Optional<Duration> wait = waitFor(pod, members, evidence);
        if (wait.isEmpty()) {
            silentSince.remove(pod.name());
            return hasFailedToJoin(pod, members, now)
                    ? pod.withTrouble(pod.trouble().or(() -> Optional.of(NOT_JOINED)))
                    : pod;
        }
        Duration silent = Duration.between(silentSince.computeIfAbsent(pod.name(), any -> now), now);
        if (silent.compareTo(wait.get()) < 0) {
            return pod;
        }
        boolean mayHoldWork = evidence.queue().mayBeBusy(pod.name());
        if (mayHoldWork || (isFlapping(pod) && silent.compareTo(FLAPPING_FOR) < 0)) {
            return pod.isLeaving()
                    ? pod
                    : pod.withTrouble(pod.trouble().or(() -> Optional.of("the members cannot reach it")));
        }
        silentSince.remove(pod.name());
        lost.add(pod.name());
        // The pods of one outage were all created before it.
        if (outagesOn(pod).noneMatch(outage -> outage.time().isAfter(pod.created()))) {
            outages.add(new Outage(pod.details().node(), now));
        }
        return pod.withLost(true);
    }

    /** How long the pod must stay as it is to be lost; empty if nothing speaks against it. */
    private static Optional<Duration> waitFor(PoolPod pod, MemberStates members, Evidence evidence) {
        PoolPod.Details details = pod.details();
        if (details.node().isEmpty() || !pod.mayWork() || members.living().contains(pod.name())) {
            return Optional.empty();
        }
        if (details.agentUp() && members.failed().contains(pod.name())) {
            return Optional.of(FAILED_FOR);
        }
        if (details.agentUp() && members.left().contains(pod.name())) {
            return Optional.of(LEFT_FOR);
        }
        if (evidence.pinned() && !details.accepted()) {
            return Optional.empty();
        }
        if (pod.state() == PoolPod.State.UNREACHABLE
                || evidence.nodes().silent().contains(details.node().get())) {
            return Optional.of(FAILED_FOR);
        }
        return details.accepted() ? Optional.empty() : Optional.of(UNACCEPTED_FOR);
    }

    private boolean hasFailedToJoin(PoolPod pod, MemberStates members, Instant now) {
        boolean known =
                Stream.of(members.living(), members.failed(), members.left()).anyMatch(ids -> ids.contains(pod.name()));
        if (known || !pod.details().agentUp() || pod.isLeaving()) {
            unknownSince.remove(pod.name());
            return false;
        }
        return unknownSince
                .computeIfAbsent(pod.name(), any -> now)
                .plus(JOIN_WITHIN)
                .isBefore(now);
    }

    private boolean isFlapping(PoolPod pod) {
        return outagesOn(pod)
                        .filter(outage -> !outage.time().isAfter(pod.created()))
                        .count()
                >= FLAPPING_OUTAGES;
    }

    private Stream<Outage> outagesOn(PoolPod pod) {
        return outages.stream()
                .filter(outage -> outage.node().equals(pod.details().node()));
    }
}
