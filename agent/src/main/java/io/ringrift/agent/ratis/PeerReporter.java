package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RatisIds.id;
import static io.ringrift.agent.ratis.RatisIds.ids;
import static io.ringrift.agent.ratis.RatisIds.peerId;

import io.ringrift.agent.raft.HealthAssessment;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftRole;
import io.ringrift.agent.raft.failover.FormerLeases;
import io.ringrift.agent.ratis.health.HealthMonitor;
import io.ringrift.agent.ratis.leader.Followers;
import io.ringrift.agent.ratis.transport.PeerWrites;
import io.ringrift.agent.state.ReplicatedState;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/** Builds the report of a running peer from the state of its Ratis server. */
final class PeerReporter {
    /** This is longer than the election timeout of any profile. */
    private static final Duration SILENT_LEADER = Duration.ofSeconds(5);

    private final RaftServer server;
    private final RaftGroupId group;
    private final PeerStateMachine machine;
    private final Followers followers;
    private final FormerLeases leases;
    private final HealthMonitor health;
    private final RaftPeerId self;

    PeerReporter(
            RaftServer server,
            RaftGroupId group,
            PeerStateMachine machine,
            Followers followers,
            FormerLeases leases,
            HealthMonitor health) {
        this.server = server;
        this.group = group;
        this.machine = machine;
        this.followers = followers;
        this.leases = leases;
        this.health = health;
        this.self = server.getId();
    }

    RaftReport report() {
        try {
            RaftServer.Division division = server.getDivision(group);
            DivisionInfo info = division.getInfo();
            if (!info.isAlive()) {
                return stopped(division);
            }
            RaftReport running = running(division, info);
            RaftReport report =
                    ((PeerWrites) server.getServerRpc()).isStalled(division.getRaftLog()) ? running.stalled() : running;
            return report.withHealth(health.assess(report));
        } catch (IOException | IllegalStateException closed) {
            // A peer that closes itself after the check above leaves a log that throws.
            return RaftReport.without(
                    Optional.empty(), RaftReport.State.FAILED, Optional.of("The Raft peer has stopped: " + closed));
        }
    }

    /** Ratis closes a removed peer once it hears no leader, which is no trouble. */
    private RaftReport stopped(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        RaftReport stopped = RaftReport.without(Optional.empty(), RaftReport.State.FAILED, Optional.empty());
        if (configuration.getPeer(self) != null && !isAmong(configuration.getCurrentPeers())) {
            return stopped.withVoters(ids(configuration.getCurrentPeers()))
                    .withPreviousVoters(ids(configuration.getPreviousPeers()));
        }
        return stopped.withTrouble(Optional.of(
                "The Raft peer stopped unexpectedly (" + division.getInfo().getLifeCycleState() + ")"));
    }

    private boolean isAmong(Collection<RaftPeer> peers) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(self));
    }

    private RaftReport running(RaftServer.Division division, DivisionInfo info) {
        RaftConfiguration configuration = division.getRaftConf();
        Collection<RaftPeer> voters = configuration.getCurrentPeers(RaftPeerRole.FOLLOWER);
        Collection<RaftPeer> listeners = configuration.getCurrentPeers(RaftPeerRole.LISTENER);
        boolean leads = info.isLeader();
        boolean joined = isAmong(voters) || isAmong(listeners);
        RaftPeerId leader = hasLostLeader(info) ? null : info.getLeaderId();
        boolean starting = info.getLifeCycleState() == LifeCycle.State.STARTING || !joined;
        long term = info.getCurrentTerm();
        long applied = info.getLastAppliedIndex();
        return new RaftReport(
                Optional.empty(),
                starting ? RaftReport.State.STARTING : RaftReport.State.RUNNING,
                starting
                        ? Optional.of("The Raft peer is waiting for the leader to add it to the group")
                        : Optional.empty(),
                joined ? role(info.getCurrentRole()) : RaftRole.NONE,
                term,
                Optional.ofNullable(leader).flatMap(RatisIds::peerId).map(PeerId::nodeId),
                leads && info.isLeaderReady(),
                leads ? formerLeaseAge(term) : Duration.ZERO,
                machine.read(ReplicatedState::epoch),
                machine.read(ReplicatedState::holder),
                index(division.getRaftLog().getLastCommittedIndex()),
                index(applied),
                machine.read(state -> state.sizes().get("bytes")) > 0,
                !joined && applied < 0 && division.getRaftLog().getLastEntryTermIndex() == null,
                ids(voters),
                ids(configuration.getPreviousPeers(RaftPeerRole.FOLLOWER)),
                ids(listeners),
                leads ? progress(division, voters) : Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                HealthAssessment.NONE,
                Optional.empty());
    }

    /** Ratis remembers a silent leader in a peer that abstains, and in a newcomer, whose election timer may not run. */
    private boolean hasLostLeader(DivisionInfo info) {
        return info.isCandidate()
                || (info.getLifeCycleState() == LifeCycle.State.STARTING
                        && leases.silence(System.nanoTime()) > SILENT_LEADER.toNanos());
    }

    private Duration formerLeaseAge(long term) {
        long expiry = leases.expiry(term, machine.leaderSinceNanos());
        return Duration.ofNanos(System.nanoTime() - expiry);
    }

    private Map<PeerId, RaftReport.Progress> progress(RaftServer.Division division, Collection<RaftPeer> voters) {
        long last = Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
                .map(TermIndex::getIndex)
                .orElse(-1L);
        Map<PeerId, RaftReport.Progress> progress = new HashMap<>();
        voters.forEach(peer -> followers
                .of(peer.getId())
                .ifPresent(follower -> peerId(peer.getId())
                        .ifPresent(id -> progress.put(
                                id,
                                new RaftReport.Progress(
                                        last - follower.getMatchIndex(),
                                        followers.silence(peer.getId()),
                                        follower.getMatchIndex())))));
        return progress;
    }

    private static OptionalLong index(long index) {
        return index < 0 ? OptionalLong.empty() : OptionalLong.of(index);
    }

    private static RaftRole role(RaftPeerRole role) {
        return switch (role) {
            case LEADER -> RaftRole.LEADER;
            case CANDIDATE -> RaftRole.CANDIDATE;
            case FOLLOWER -> RaftRole.FOLLOWER;
            case LISTENER -> RaftRole.LISTENER;
            case UNRECOGNIZED -> RaftRole.NONE;
        };
    }
}
