package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.BackupStatus;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import io.ringrift.operator.status.memory.AcceptedLoss;
import io.ringrift.operator.status.memory.StateMemory;
import io.ringrift.operator.suspension.StateCopies;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The condition of what Raft has acknowledged: gone with a majority of the disks, or gone with all of them and begun anew. */
final class DataLossCondition {
    static final String TYPE = "DataLoss";

    /** Nothing is missing that a disk still held; what it does not say is how much was acknowledged later. */
    static final String STATE_RECOVERED = "StateRecovered";

    private static final String MAJORITY_GONE = "MajorityOfDisksGone";
    private static final String STATE_IS_NEW = "StateIsNew";
    private static final String STATE_WENT_BACK = "StateWentBack";

    private DataLossCondition() {}

    static void put(Conditions conditions, RingRiftCluster cluster, ClusterObservation seen) {
        majorityGone(cluster, seen)
                .ifPresentOrElse(
                        words -> conditions.put(TYPE, true, MAJORITY_GONE, words),
                        () -> noMajorityGone(conditions, cluster, seen));
    }

    /** The loss that waits for a person, with the ways out. */
    static Optional<String> describe(RingRiftCluster cluster, ClusterObservation seen) {
        RingRiftClusterStatus status = cluster.knownStatus();
        return majorityGone(cluster, seen).or(() -> describe(cluster, status.backup(), status.replicatedState()));
    }

    private static void noMajorityGone(Conditions conditions, RingRiftCluster cluster, ClusterObservation seen) {
        Optional<LostState> lost = lostState(cluster.knownStatus().replicatedState());
        Optional<String> recovered = seen.recovered(peer -> StateMemory.isCurrent(peer, cluster.recoveryGeneration()));
        if (lost.isEmpty() && recovered.isPresent()) {
            conditions.put(
                    TYPE,
                    false,
                    STATE_RECOVERED,
                    "A majority of the Raft disks was lost, and the replicated state was recovered from "
                            + recovered.get() + ": later writes are lost.");
        } else {
            put(conditions, cluster, cluster.knownStatus().replicatedState());
        }
    }

    /** The conditions as they are, but for a loss of replicated state that is news, or over. */
    static List<Condition> withLostState(RingRiftCluster cluster, ReplicatedStateStatus state, Instant now) {
        List<Condition> previous = cluster.knownStatus().conditions();
        Optional<LostState> lost = lostState(state);
        boolean shown = previous.stream()
                .map(Condition::getReason)
                .anyMatch(reason -> STATE_IS_NEW.equals(reason) || STATE_WENT_BACK.equals(reason));
        if (lost.equals(lostState(cluster.knownStatus().replicatedState())) || (lost.isEmpty() && !shown)) {
            return previous;
        }
        var conditions = new Conditions(previous, cluster.getMetadata().getGeneration(), now);
        previous.forEach(condition -> conditions.keep(condition.getType()));
        put(conditions, cluster, state);
        return conditions.list();
    }

    /** The conditions of that status, with a loss described by the restore that the same status shows. */
    static List<Condition> withRestore(RingRiftCluster cluster, RingRiftClusterStatus status) {
        return describe(cluster, status.backup(), status.replicatedState())
                .map(message -> status.conditions().stream()
                        .map(condition -> STATE_IS_NEW.equals(condition.getReason())
                                ? condition.edit().withMessage(message).build()
                                : condition)
                        .toList())
                .orElse(status.conditions());
    }

    /** What the agents say that find a majority of disks gone, and the one edit that goes on without them. */
    static Optional<String> majorityGone(RingRiftCluster cluster, ClusterObservation seen) {
        Map<String, String> losses = seen.dataLoss();
        if (losses.isEmpty()) {
            return StateCopies.majorityGone(cluster, seen).or(() -> foundByFailedStep(cluster.knownStatus(), seen));
        }
        String wayOut = AcceptedLoss.needsNoPerson(cluster, seen)
                ? " spec.ephemeralState accepts this, so the operator recovers from the newest remaining log once every voter runs."
                : " Restore the old disks if they exist; otherwise raise spec.consensus.recoveryGeneration to "
                        + (cluster.recoveryGeneration() + 1) + ", which recovers from the newest remaining log.";
        // The way out that agents name besides is that of a cluster without an operator.
        String said = losses.values().iterator().next().split("\\. ", 2)[0];
        return Optional.of(UnreachableMembers.names(List.copyOf(losses.keySet())) + ": "
                + ClusterConditions.sentence(said)
                + wayOut);
    }

    /** The rollback switches Raft off, and its agents then stop reporting the loss. */
    private static Optional<String> foundByFailedStep(RingRiftClusterStatus status, ClusterObservation seen) {
        boolean stands = status.rollout() != null
                && status.rollout().failure() != null
                && lostState(status.replicatedState()).isEmpty()
                && seen.voters().isEmpty();
        return status.conditions().stream()
                .filter(condition -> stands && MAJORITY_GONE.equals(condition.getReason()))
                .map(Condition::getMessage)
                .findFirst();
    }

    private static void put(Conditions conditions, RingRiftCluster cluster, ReplicatedStateStatus state) {
        describe(cluster, cluster.knownStatus().backup(), state)
                .ifPresentOrElse(
                        words -> conditions.put(
                                TYPE, true, state.lost().partial() ? STATE_WENT_BACK : STATE_IS_NEW, words),
                        () -> conditions.put(
                                TYPE,
                                false,
                                "NoneKnown",
                                "No agent reports the loss of a majority of the Raft disks."));
    }

    private static Optional<LostState> lostState(ReplicatedStateStatus state) {
        return Optional.ofNullable(state).map(ReplicatedStateStatus::lost);
    }

    private static Optional<String> describe(
            RingRiftCluster cluster, BackupStatus backup, ReplicatedStateStatus state) {
        return lostState(state).map(_ -> new LossAdvice(cluster, backup, state).message());
    }
}
