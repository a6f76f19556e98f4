package io.ringrift.operator.suspension;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.SuspensionStatus.BusyPod;
import io.ringrift.operator.api.SuspensionStatus.Copy;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.PodHold;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells users what waits for a suspended queue, and the ways on. */
public final class SuspensionMessages {
    private SuspensionMessages() {}

    /** The message of the condition QueueSuspended. */
    public static String describe(RingRiftCluster cluster, SuspensionStatus suspension, Map<String, PodHold> kept) {
        List<String> sentences = new ArrayList<>();
        sentences.add("Keys, locks and the work queue are suspended since " + suspension.since() + ", "
                + Cause.of(suspension).explanation());
        waiting(suspension).ifPresent(sentences::add);
        if (!kept.isEmpty()) {
            sentences.add(copies(cluster, kept));
        }
        if (cluster.getSpec().acceptsLoss()) {
            sentences.add("No pod is kept for the state, because spec.ephemeralState is true.");
        }
        return String.join(" ", sentences);
    }

    /** A sentence for the columns of {@code kubectl get}. */
    public static String brief(SuspensionStatus suspension) {
        return "The queue is suspended."
                + waiting(suspension).map(words -> " " + words).orElse("");
    }

    private static Optional<String> waiting(SuspensionStatus suspension) {
        if (!suspension.wasRead()) {
            return Optional.of("No voter has reported which pods held work, so every older pod counts as busy.")
                    .filter(any -> Cause.of(suspension) != Cause.RESUMING);
        }
        int running = suspension.busy().stream().mapToInt(BusyPod::held).sum();
        String where = UnreachableMembers.names(
                suspension.busy().stream().map(BusyPod::pod).toList());
        return Optional.of("Affected work items: " + suspension.pending() + " pending, " + running + " running"
                + (running > 0 ? " on " + where : "") + ".");
    }

    private static String copies(RingRiftCluster cluster, Map<String, PodHold> kept) {
        if (cluster.getSpec().workloadRef() != null) {
            return "The state is only in the emptyDirs of "
                    + UnreachableMembers.names(kept.keySet().stream().sorted().toList())
                    + ". The operator starts no update of them. "
                    + (cluster.voterNames().size() > 1
                            ? "While the StatefulSet replaces pods, Raft runs in the shadow and copies the state. Losing most of them at once erases it."
                            : "With one voter, a rolling update or a node drain erases the state.");
        }
        boolean budget = cluster.getSpec().disruptionBudget()
                || cluster.getSpec().knownWork().holdsDrains();
        return (budget ? "Rolls, scale-ins and evictions" : "Rolls and scale-ins") + " wait: "
                + kept.values().iterator().next().reason() + "."
                + (budget ? "" : " Evictions do not, because spec.disruptionBudget is false.");
    }

    static String kept(RingRiftCluster cluster, SuspensionStatus suspension, List<String> names) {
        String shadow = suspension.voters() == 1
                ? ""
                : cluster.getSpec().consensus().shadow()
                        ? ", or wait until Raft runs at every voter"
                        : ", or set spec.consensus.shadow to true to keep Raft running";
        return "the replicated state is only in the emptyDirs of " + UnreachableMembers.names(names)
                + ". To continue, bring the queue back" + shadow + orGiveUp(cluster);
    }

    /** What a scale-in waits for that would remove a voter, as the end of a sentence. */
    public static Optional<String> scaleIn(RingRiftCluster cluster, ClusterModel model) {
        List<String> surplus = model.members()
                .subList(
                        Math.min(model.spec().replicas(), model.members().size()),
                        model.members().size());
        return surplus.isEmpty() || cluster.wantsStop() || model.ephemeralState()
                ? Optional.empty()
                : Optional.of("the suspended state needs its voters, so the scale-in cannot remove "
                        + UnreachableMembers.names(surplus)
                        + ". To continue, bring the queue back, or set spec.consensus.shadow to true so that Raft can"
                        + " change its voters" + orGiveUp(cluster));
    }

    private static String orGiveUp(RingRiftCluster cluster) {
        return cluster.getSpec().persistsState() ? "" : ". To give the state up, set spec.ephemeralState to true";
    }

    static String majorityGone(RingRiftCluster cluster, SuspensionStatus suspension) {
        return "Of " + suspension.voters() + " voters, the replicated state is left only at "
                + UnreachableMembers.names(pods(suspension))
                + ", because the other pods ended while Raft was off. Its last changes may be lost. Before you"
                + " bring the queue back, raise spec.consensus.recoveryGeneration to "
                + (cluster.recoveryGeneration() + 1)
                + ", which recovers from the newest remaining log.";
    }

    /** The Events for a suspension that begins, loses a copy or ends. */
    public static Optional<Transition> event(RingRiftClusterStatus before, RingRiftClusterStatus after) {
        SuspensionStatus was = before.suspension();
        SuspensionStatus is = after.suspension();
        if (was == null) {
            return Optional.ofNullable(is)
                    .map(begun -> new Transition(
                            Cause.of(begun) == Cause.ROLLBACK,
                            "QueueSuspended",
                            "Keys, locks and the work queue are suspended, "
                                    + Cause.of(begun).explanation()));
        }
        if (is == null) {
            return Optional.of(new Transition(false, "QueueResumed", "Keys, locks and the work queue are back."))
                    .filter(any -> after.holdsState() || Cause.of(was) == Cause.RESUMING);
        }
        List<String> lost =
                pods(was).stream().filter(pod -> !pods(is).contains(pod)).toList();
        return Optional.of(lost)
                .filter(names -> !names.isEmpty())
                .map(names -> new Transition(
                        true,
                        "StateCopyLost",
                        "The copy of the replicated state at " + UnreachableMembers.names(names) + " is gone. Left: "
                                + is.copies().size() + " of " + is.voters() + "."));
    }

    private static List<String> pods(SuspensionStatus suspension) {
        return suspension.copies().stream().map(Copy::pod).toList();
    }
}
