package io.ringrift.agent.raft;

import io.ringrift.agent.raft.failover.FormerLeases;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What this node's Raft peer says of itself at one moment.
 *
 * @param disk what the disk remembers; empty until it was read, and where it cannot be used
 * @param state how the peer does
 * @param trouble why it does not run or {@link #stalled stores nothing}, in a sentence; empty while it works
 * @param leader the node that leads in this term as far as the peer knows
 * @param ready the peer leads and has applied everything before its term
 * @param formerLeaseAge how long ago the last lease of a former leader expired ({@link FormerLeases}); negative while one may run, zero where it does not lead
 * @param epoch the epoch that the last applied BEGIN entry assigned; 0 for none
 * @param holder the node that entry assigned it to
 * @param holdsState the replicated state, as applied here, holds anything
 * @param logEmpty the peer waits to be taken into the group, and has not one entry of it
 * @param voters the configuration in force
 * @param previousVoters while the voters change, those before the change; a majority of them must agree too
 * @param followers by peer, what the leader knows of the others; empty where this peer does not lead
 * @param diskUse empty while no peer is wanted
 * @param damaged the log was deleted, or no peer can start because no snapshot can be read. A file of finished work never causes this
 * @param reach which other voters it gets through to; empty unless it is one of several voters
 * @param health which voters do much worse than the others
 * @param problem the code of the trouble, if it has one
 */
@RecordBuilder
public record RaftReport(
        Optional<PeerDisk> disk,
        State state,
        Optional<String> trouble,
        RaftRole role,
        long term,
        Optional<String> leader,
        boolean ready,
        Duration formerLeaseAge,
        long epoch,
        Optional<String> holder,
        OptionalLong commitIndex,
        OptionalLong appliedIndex,
        boolean holdsState,
        boolean logEmpty,
        List<PeerId> voters,
        List<PeerId> previousVoters,
        List<PeerId> listeners,
        Map<PeerId, Progress> followers,
        Optional<DiskUse> diskUse,
        boolean damaged,
        Optional<VoterLinks.Reach> reach,
        HealthAssessment health,
        Optional<RaftProblem> problem)
        implements RaftReportBuilder.With {

    /** How a peer does. */
    public enum State {
        /** None is wanted. */
        OFF,
        /** It starts, or waits to be taken into the group. */
        STARTING,
        RUNNING,
        /** It closed itself or could not start. */
        FAILED
    }

    /**
     * How far a follower is.
     *
     * @param behind entries that it lacks
     * @param silent time since the sending of what it answered last
     * @param matchIndex the last entry that it is known to have
     */
    public record Progress(long behind, Duration silent, long matchIndex) {}

    /** No peer. */
    public static RaftReport off() {
        return without(Optional.empty(), State.OFF, Optional.empty());
    }

    /** A peer that does not run. */
    public static RaftReport without(Optional<PeerDisk> disk, State state, Optional<String> trouble) {
        return new RaftReport(
                disk,
                state,
                trouble,
                RaftRole.NONE,
                0,
                Optional.empty(),
                false,
                Duration.ZERO,
                0,
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                false,
                false,
                List.of(),
                List.of(),
                List.of(),
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                HealthAssessment.NONE,
                Optional.empty());
    }

    /** The same a while later, if nothing has changed but the time. */
    public RaftReport later(Duration since) {
        return role == RaftRole.LEADER ? withFormerLeaseAge(formerLeaseAge.plus(since)) : this;
    }

    /** The same of a peer whose disk hangs. Like one that does not run it names no applied index, so that nobody counts on its vote. */
    public RaftReport stalled() {
        return withAppliedIndex(OptionalLong.empty())
                .withTrouble(Optional.of("The disk with Raft's log " + DiskStall.WORDS
                        + ": check the volume or its node. This voter rejoins as soon as the disk recovers."));
    }

    /** The nodes whose votes count. The group needs a voter that is being removed until that change is committed. */
    public List<String> votingNodes() {
        return Stream.concat(voters.stream(), previousVoters.stream())
                .map(PeerId::nodeId)
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether its disk hangs. */
    public boolean isStalled() {
        return state == State.RUNNING && trouble.isPresent();
    }

    /** Whether it leads, ready to take entries. */
    public boolean leads() {
        return role == RaftRole.LEADER && ready;
    }
}
