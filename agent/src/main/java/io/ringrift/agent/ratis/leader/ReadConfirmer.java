package io.ringrift.agent.ratis.leader;

import io.ringrift.agent.raft.reads.ReadRound;
import io.ringrift.agent.state.StateLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Runs each {@link ReadRound} against a Ratis peer. Ratis' own linearizable reads skip the heartbeats if nothing was
 * committed since the last round, so they can be stale in a partition. Thread-safe.
 */
public final class ReadConfirmer {
    private final RaftServer.Division division;
    private final Followers followers;
    private volatile List<RaftPeerId> quickest = List.of();
    private volatile Round latest;

    public ReadConfirmer(RaftServer.Division division, Followers followers) {
        this.division = division;
        this.followers = followers;
    }

    /** See {@link StateLog#confirmLeadership}. */
    public StateLog.Confirmation confirm(Consumer<Boolean> outcome) {
        ReadRound.Facts<RaftPeerId> start = facts();
        ReadRound<RaftPeerId> decision = new ReadRound<>(division.getId(), start);
        List<RaftPeerId> targets = decision.askMajority(start, quickest);
        Round round = new Round(decision, outcome);
        latest = round;
        round.check(start);
        round.send(targets);
        return round;
    }

    /** Call this after an entry was applied, because a round may be waiting for it. */
    public void applied() {
        Round round = latest;
        if (round != null && !round.over) {
            round.check(facts());
        }
    }

    private ReadRound.Facts<RaftPeerId> facts() {
        DivisionInfo info = division.getInfo();
        // The commit index is only complete once the leader of this term is ready, so the order matters.
        long term = info.getCurrentTerm();
        boolean leads = info.isAlive() && info.isLeaderReady();
        long commitIndex = division.getRaftLog().getLastCommittedIndex();
        RaftConfiguration configuration = division.getRaftConf();
        return new ReadRound.Facts<>(
                term,
                leads,
                commitIndex,
                division.getStateMachine().getLastAppliedTermIndex().getIndex(),
                ids(configuration.getCurrentPeers(RaftPeerRole.FOLLOWER)),
                ids(configuration.getPreviousPeers(RaftPeerRole.FOLLOWER)));
    }

    private static List<RaftPeerId> ids(Collection<RaftPeer> peers) {
        List<RaftPeerId> ids = new ArrayList<>(peers.size());
        for (RaftPeer peer : peers) {
            ids.add(peer.getId());
        }
        return ids;
    }

    /** Its lock guards only the decision. Ratis and the connections have their own, and are called without it. */
    private final class Round implements StateLog.Confirmation {
        private final ReadRound<RaftPeerId> decision;
        private final Consumer<Boolean> outcome;
        private volatile boolean over;

        Round(ReadRound<RaftPeerId> decision, Consumer<Boolean> outcome) {
            this.decision = decision;
            this.outcome = outcome;
        }

        @Override
        public void retry() {
            ReadRound.Facts<RaftPeerId> now = facts();
            check(now);
            List<RaftPeerId> targets;
            synchronized (this) {
                targets = decision.askRest(now);
            }
            send(targets);
        }

        private void send(List<RaftPeerId> targets) {
            for (RaftPeerId peer : targets) {
                if (!over) {
                    followers.sendHeartbeat(peer, term -> answered(peer, term));
                }
            }
        }

        private void answered(RaftPeerId peer, long acceptedTerm) {
            synchronized (this) {
                decision.answered(peer, acceptedTerm);
            }
            check(facts());
        }

        private void check(ReadRound.Facts<RaftPeerId> now) {
            ReadRound.Status status;
            synchronized (this) {
                status = decision.status(now);
                if (over || status == ReadRound.Status.WAITING) {
                    return;
                }
                over = true;
                quickest = decision.confirmed();
            }
            outcome.accept(status == ReadRound.Status.READABLE);
        }
    }
}
