package io.ringrift.agent.raft.reads;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when the reads that arrived before this round may be answered. If a majority accepts heartbeats that were
 * sent after that, no later leader can have committed anything before they arrived. No clock is involved.
 *
 * <p>Pure; not thread-safe.
 *
 * @param <P> identifies a peer
 */
public final class ReadRound<P> {
    private final long term;
    private final long readIndex;
    private final boolean beganAsLeader;
    private final Set<P> confirmed = new HashSet<>();
    /** The peers that have confirmed, or whose answer is still awaited. */
    private final Set<P> asked = new HashSet<>();

    public enum Status {
        WAITING,
        READABLE,
        NOT_LEADER
    }

    /**
     * What the local peer knows at one moment.
     *
     * @param leads whether it leads and has committed an entry of its term; until then its commit index may be too low
     * @param formerVoters the voters before a change that is under way, or else none
     */
    public record Facts<P>(
            long term, boolean leads, long commitIndex, long appliedIndex, List<P> voters, List<P> formerVoters) {}

    /** The facts must have been read after the reads arrived. */
    public ReadRound(P self, Facts<P> start) {
        term = start.term;
        readIndex = start.commitIndex;
        beganAsLeader = start.leads;
        confirmed.add(self);
        asked.add(self);
    }

    /** Returns whom to send a heartbeat now: only as many as the majorities need, and the preferred peers first. */
    public List<P> askMajority(Facts<P> now, Collection<P> preferred) {
        List<P> targets = new ArrayList<>();
        for (List<P> voters : List.of(now.voters, now.formerVoters)) {
            askUntilMajority(voters, preferred, targets);
            askUntilMajority(voters, voters, targets);
        }
        return targets;
    }

    private void askUntilMajority(List<P> voters, Collection<P> candidates, List<P> targets) {
        for (P peer : candidates) {
            if (voters.contains(peer) && !isMajority(asked, voters) && asked.add(peer)) {
                targets.add(peer);
            }
        }
    }

    /** Returns whom to send a heartbeat when answers are late: all voters that were not asked yet, or have failed. */
    public List<P> askRest(Facts<P> now) {
        if (hasQuorum(now)) {
            return List.of();
        }
        List<P> targets = new ArrayList<>();
        for (List<P> voters : List.of(now.voters, now.formerVoters)) {
            for (P peer : voters) {
                if (asked.add(peer)) {
                    targets.add(peer);
                }
            }
        }
        return targets;
    }

    /**
     * Records the outcome of a heartbeat that this round asked for.
     *
     * @param acceptedTerm the term of the heartbeat if the peer accepted it, or else 0
     */
    public void answered(P peer, long acceptedTerm) {
        if (acceptedTerm == term) {
            confirmed.add(peer);
        } else {
            asked.remove(peer);
        }
    }

    public Status status(Facts<P> now) {
        if (!beganAsLeader || !now.leads || now.term != term) {
            return Status.NOT_LEADER;
        }
        return hasQuorum(now) && now.appliedIndex >= readIndex ? Status.READABLE : Status.WAITING;
    }

    /** The peers that have confirmed so far. They were the quickest, so the next round should prefer them. */
    public List<P> confirmed() {
        return List.copyOf(confirmed);
    }

    private boolean hasQuorum(Facts<P> now) {
        return isMajority(confirmed, now.voters)
                && (now.formerVoters.isEmpty() || isMajority(confirmed, now.formerVoters));
    }

    private boolean isMajority(Set<P> peers, List<P> voters) {
        int count = 0;
        for (P voter : voters) {
            count += peers.contains(voter) ? 1 : 0;
        }
        return count > voters.size() / 2;
    }
}
