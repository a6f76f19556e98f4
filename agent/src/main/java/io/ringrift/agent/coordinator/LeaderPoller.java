package io.ringrift.agent.coordinator;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.coordinator.Message.Body;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.election.bully.Bully;
import io.ringrift.agent.election.bully.BullyStatus;
import io.ringrift.agent.membership.Directory;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.membership.MembershipTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Finds the leader for a pool member by asking. A leader sends no heartbeats to pool members, so a thousand of them
 * cannot slow an election down or cause one. Pure; not thread-safe.
 */
final class LeaderPoller {
    /** The pause between two rounds of a search, and how long the leader may take to answer before one begins. */
    private static final Duration SEARCH_INTERVAL = Duration.ofMillis(500);

    private static final int ASKED_PER_ROUND = 5;

    private final Directory directory;
    private final Outbox outbox;
    private final RandomGenerator random;

    private List<String> voters = List.of();
    private Leadership known = Leadership.none(0);
    private Duration knownUntil = Duration.ZERO;
    private Duration nextPoll = Duration.ZERO;
    private boolean awaitsLeader;
    private int rounds;
    private int turn;

    LeaderPoller(Directory directory, Outbox outbox, RandomGenerator random) {
        this.directory = directory;
        this.outbox = outbox;
        this.random = random;
    }

    void configure(AgentConfig config) {
        voters = config.consensusMode() == ConsensusMode.RAFT ? config.raft().voters() : List.of();
    }

    /** Takes what any message says of its sender's part in elections. */
    void heard(String nodeId, BullyStatus status, Duration now) {
        // A lower epoch counts once the higher one's leader is gone: epochs begin anew if all disks were lost.
        if (status.leads() > 0 && (status.leads() >= known.epoch() || now.compareTo(knownUntil) >= 0)) {
            known = new Leadership(Optional.of(nodeId), status.leads(), Optional.of(status.source()));
            knownUntil = now.plus(Bully.LEASE).plus(Bully.MARGIN);
            nextPoll = now.plus(jittered(Bully.HEARTBEAT));
            awaitsLeader = false;
            rounds = 0;
        } else if (known.leader().filter(nodeId::equals).isPresent() && status.leads() == 0) {
            lose(now);
        }
    }

    /** Asks whoever is due. */
    void settle(MembershipTable table, Duration now) {
        if (known.leader()
                .flatMap(table::member)
                .filter(leader -> leader.state() == MemberState.FAILED || leader.state() == MemberState.LEFT)
                .isPresent()) {
            lose(now);
        }
        if (now.compareTo(nextPoll) < 0) {
            return;
        }
        Optional<String> leader = leadership(now).leader();
        if (leader.isPresent() && !awaitsLeader) {
            ask(leader.get());
            awaitsLeader = true;
            nextPoll = now.plus(SEARCH_INTERVAL);
        } else {
            search();
            // A large pool must not keep the members busy while they have no leader.
            rounds = Math.min(rounds + 1, 4);
            nextPoll = now.plus(jittered(Duration.ofMillis(SEARCH_INTERVAL.toMillis() * rounds)));
        }
    }

    Leadership leadership(Duration now) {
        return now.compareTo(knownUntil) < 0 ? known : Leadership.none(known.epoch());
    }

    Duration nextDeadline() {
        return nextPoll;
    }

    private void lose(Duration now) {
        known = Leadership.none(known.epoch());
        nextPoll = now;
    }

    private void search() {
        List<String> candidates = new ArrayList<>(voters.isEmpty() ? directory.nodeIds() : voters);
        candidates.sort(null);
        for (int i = 0; i < Math.min(ASKED_PER_ROUND, candidates.size()); i++) {
            turn = (turn + 1) % candidates.size();
            ask(candidates.get(turn));
        }
    }

    private void ask(String nodeId) {
        outbox.send(nodeId, new Body.Hello());
    }

    /** Spreads the requests of members that started together. */
    private Duration jittered(Duration interval) {
        return Duration.ofNanos(random.nextLong(interval.toNanos() * 3 / 4, interval.toNanos()));
    }
}
