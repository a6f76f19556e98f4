package io.ringrift.agent.sim;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.election.Epochs;
import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftRole;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.raft.authority.LeaderGate;
import io.ringrift.agent.raft.authority.RaftAuthority;
import io.ringrift.agent.raft.failover.FormerLeases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node's disk, and its Raft peer while one runs. */
final class SimPeer {
    final Simulation.Node node;
    // the disk
    Optional<PeerId> self = Optional.empty();
    long incarnation;
    List<PeerId> founders = List.of();
    Optional<LogEnd> end = Optional.empty();
    Optional<LogEnd> origin = Optional.empty();
    long term;
    boolean full;
    boolean damaged;
    RaftLog log = RaftLog.EMPTY;
    // the process
    boolean opened;
    boolean wanted;
    boolean runs;
    long run;
    RaftRole role = RaftRole.NONE;
    int commit;
    boolean ready;
    Optional<String> leader = Optional.empty();
    long leaderSince;
    long heardLeader;
    RaftTimes times = RaftTimes.of(RaftProfile.DEFAULT);
    FormerLeases leases = new FormerLeases(times, 0);
    final LeaderGate gate = new LeaderGate();
    boolean abstains;
    long latestTerm;
    boolean reporting;
    long reportsOrdered;
    long ordersOrdered;
    final Map<PeerId, Long> contact = new HashMap<>();
    final Map<PeerId, Integer> match = new HashMap<>();

    SimPeer(Simulation.Node node) {
        this.node = node;
    }

    Optional<RaftLog.Group> group() {
        return log.group()
                .or(() -> self.filter(founders::contains).map(founder -> new RaftLog.Group(founders, List.of())));
    }

    boolean leads() {
        return role == RaftRole.LEADER;
    }

    boolean isVoter() {
        return group().filter(group -> group.voters().contains(self.orElseThrow())
                        || group.outgoing().contains(self.orElseThrow()))
                .isPresent();
    }

    void stop() {
        run++;
        runs = false;
        role = RaftRole.NONE;
        ready = false;
        commit = 0;
        leader = Optional.empty();
        gate.revoke();
        abstains = false;
    }

    /** Copies the disk. The result puts the copy back. */
    Runnable copyDisk() {
        SimPeer copy = new SimPeer(node);
        copy.takeDiskOf(this);
        return () -> takeDiskOf(copy);
    }

    private void takeDiskOf(SimPeer other) {
        self = other.self;
        incarnation = other.incarnation;
        founders = other.founders;
        origin = other.origin;
        term = other.term;
        log = other.log;
    }

    void wipe() {
        self = Optional.empty();
        damaged = false;
        found(0, List.of());
    }

    /** An empty log of this group. */
    void found(long group, List<PeerId> by) {
        incarnation = group;
        founders = by;
        end = Optional.empty();
        origin = Optional.empty();
        term = 0;
        log = RaftLog.EMPTY;
    }

    /** A log that begins with what a former one amounts to, under an epoch that nobody holds. */
    void recover(RaftLog left) {
        term = left.lastTerm();
        log = left.with(new RaftLog.Change(term, new RaftLog.Group(founders, List.of())));
        long epoch = left.applied(left.size()).epoch();
        if (epoch > 0) {
            log = log.with(new RaftLog.Begin(term, Epochs.nextOfRaft(epoch), RaftAuthority.NOBODY));
        }
    }

    /** For a failure's message. */
    @Override
    public String toString() {
        return "%s: %s, runs %s, group %d %s, %s term %d, log %d, committed %d, acts %s"
                .formatted(self, node.runs(), runs, incarnation, group(), role, term, log.size(), commit, gate.epoch());
    }
}
