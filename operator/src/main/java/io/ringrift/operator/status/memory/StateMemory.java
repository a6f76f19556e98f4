package io.ringrift.operator.status.memory;

import io.ringrift.operator.api.LogPosition;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.observation.AgentReport.RaftPeer;
import io.ringrift.operator.observation.ClusterObservation;
import java.time.Instant;
import java.util.Optional;

/**
 * Remembers that a cluster has replicated state, and in which Raft group, for the day on which no disk remembers it. A group is told from the next
 * one by its id; one that was recorded without an id, by the length of its log, which never falls. Pure.
 */
public final class StateMemory {
    private StateMemory() {}

    /**
     * What is to be remembered.
     *
     * @param before null: nothing was
     * @param recoveryGeneration the one in force; whoever raises it knows of the loss, and has decided
     * @param acknowledged the time of the loss that a user has acknowledged
     * @param written a group that holds state, or did a moment ago, and that {@code before} does not name
     * @return null if the cluster has never had a state
     */
    public static ReplicatedStateStatus next(
            ReplicatedStateStatus before,
            int recoveryGeneration,
            Optional<String> acknowledged,
            Optional<String> written,
            ClusterObservation seen,
            Instant now) {
        boolean same = before != null
                && before.recoveryGeneration() != null
                && before.recoveryGeneration() == recoveryGeneration;
        var recorded = same ? before : ReplicatedStateStatus.empty(recoveryGeneration);
        String incarnation = groupPrefix(recoveryGeneration);
        ReplicatedStateStatus known = written.filter(
                        group -> recorded.heldSince() == null && group.startsWith(incarnation))
                .map(group -> recorded.withGroup(group).withHeldSince(now.toString()))
                .orElse(recorded);
        Optional<RaftPeer> leader = seen.raftLeader().filter(peer -> isCurrent(peer, recoveryGeneration));
        boolean said = known.group() != null && seen.lostStates().contains(known.group());
        if (known.heldSince() != null
                && (said || leader.filter(peer -> isAnother(known, peer)).isPresent())) {
            LostState lost =
                    Boolean.TRUE.equals(known.inherited()) ? null : new LostState(known.group(), now.toString());
            return held(
                    ReplicatedStateStatus.empty(recoveryGeneration).withLost(lost),
                    said ? Optional.empty() : leader,
                    now);
        }
        ReplicatedStateStatus next = over(held(known, leader, now), acknowledged);
        return before == null && ReplicatedStateStatus.isBlank(next) ? null : next;
    }

    /** False for a peer of another generation's group, which is reported for a moment after the generation was raised. */
    public static boolean isCurrent(RaftPeer peer, int recoveryGeneration) {
        return peer.group()
                .filter(group -> !group.startsWith(groupPrefix(recoveryGeneration)))
                .isEmpty();
    }

    /** How the ids of that recovery generation's groups begin. */
    private static String groupPrefix(int recoveryGeneration) {
        return (recoveryGeneration + 1) + "-";
    }

    /**
     * Adds how far the log has come, and the loss if it has gone back.
     *
     * @param known the result of {@link #next}; null if there is nothing to remember
     * @param latest what a Raft leader said last, even if it is gone
     */
    public static ReplicatedStateStatus withPosition(
            ReplicatedStateStatus known, Optional<LogPosition> latest, ClusterObservation seen, Instant now) {
        if (known == null || latest.isEmpty() || !latest.get().group().equals(known.group())) {
            return known;
        }
        LogPosition position = latest.get();
        LogPosition recorded = known.position();
        if (recorded == null) {
            return known.withPosition(position);
        }
        if (position.wentBackFrom(recorded)) {
            return known.withPosition(position).withLost(new LostState(null, now.toString(), true));
        }
        // A busy log must not rewrite the status all the time. Its exact end matters once the leader is gone.
        boolean due = position.epoch() > recorded.epoch()
                || Long.highestOneBit(position.index()) > recorded.index()
                || seen.raftLeader().isEmpty();
        return due && !position.precedes(recorded) ? known.withPosition(position) : known;
    }

    private static boolean isAnother(ReplicatedStateStatus known, RaftPeer leader) {
        return (known.group() != null && leader.group().isPresent())
                ? !leader.group().get().equals(known.group())
                : known.entries() != null && leader.entries() < known.entries();
    }

    private static ReplicatedStateStatus held(ReplicatedStateStatus known, Optional<RaftPeer> leader, Instant now) {
        return leader.filter(peer -> peer.holdsState() || known.heldSince() != null)
                .map(peer -> known.with()
                        .group(peer.group().orElse(known.group()))
                        .entries(peer.entries())
                        .inherited(peer.group().isPresent() ? null : known.inherited())
                        .heldSince(known.heldSince() == null ? now.toString() : known.heldSince())
                        .build())
                .orElse(known);
    }

    private static ReplicatedStateStatus over(ReplicatedStateStatus known, Optional<String> acknowledged) {
        boolean seen = known.lost() != null
                && acknowledged.filter(known.lost().since()::equals).isPresent();
        return seen ? known.withLost(null) : known;
    }
}
