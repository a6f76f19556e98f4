package io.ringrift.agent.history;

import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.process.AgentProcess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** A leader that is cut off while its monotonic clock stands still, so that its lease never ends. Clients still reach it. */
final class StaleLeader implements AutoCloseable {
    private final HistoryCluster cluster;
    private final Namespaces networks;
    private final AgentProcess agent;

    /** The process is paused meanwhile, so that no entry with the stopped clock's time reaches a follower. */
    StaleLeader(HistoryCluster cluster, Namespaces networks, AgentProcess agent) {
        this.cluster = cluster;
        this.networks = networks;
        this.agent = agent;
        agent.signal("STOP");
        cluster.monotonicClocks().stop(agent.nodeId());
        networks.isolate(cluster.agents().indexOf(agent));
        agent.signal("CONT");
    }

    /**
     * The fault of a history: one client writes at the new leader, and another then reads at the old one. The usual
     * clients would rarely do that, because their first write at the old leader blocks them.
     */
    static void inject(
            HistoryCluster cluster,
            Namespaces networks,
            Supplier<Optional<Chapter>> book,
            Counts counts,
            SplittableRandom random) {
        Optional<AgentProcess> leader = cluster.leader();
        if (leader.isEmpty() || cluster.stage() < 3 || !cluster.isWhole()) {
            return;
        }
        String name = "s" + Integer.toHexString(random.nextInt());
        try (StaleLeader stale = new StaleLeader(cluster, networks, leader.get())) {
            stale.awaitSuccessor();
            counts.fault(stale.claimsToLead() ? "replaced leader with a stopped clock" : "cut of the leader");
            Workload writer = new Workload(name + "w", stale.clientOfOthers(), random, book, counts);
            Workload reader = new Workload(name + "r", stale.client(), random, book, counts);
            book.get().ifPresent(chapter -> {
                try {
                    String key = "g" + chapter.number + "." + name;
                    writer.put(chapter, key, OptionalLong.empty());
                    reader.get(chapter, key, false);
                } finally {
                    chapter.leave();
                }
            });
        }
    }

    /** Once the others have committed a write, this leader's own entries are lost, and so are their wrong times. */
    void awaitSuccessor() {
        Outcome outcome = clientOfOthers()
                .untilKnown("PUT", "/kv/successor", "{\"value\": 1}", "s" + System.nanoTime(), Duration.ofMinutes(1));
        if (!(outcome instanceof Outcome.Answered)) {
            throw new IllegalStateException("Nobody has replaced " + agent.nodeId() + ": " + outcome);
        }
    }

    /** False if it heard of its successor just before the cut, or if its lease had lapsed. */
    boolean claimsToLead() {
        return HistoryCluster.leader(List.of(agent)).isPresent();
    }

    StateClient client() {
        return new StateClient(List.of(agent), new SplittableRandom(0));
    }

    StateClient clientOfOthers() {
        return new StateClient(
                cluster.voters().stream().filter(voter -> !voter.equals(agent)).toList(), new SplittableRandom(0));
    }

    @Override
    public void close() {
        cluster.monotonicClocks().resume(agent.nodeId());
        networks.heal();
    }
}
