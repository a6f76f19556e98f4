package io.ringrift.agent.search;

import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Runs a {@code lead} function beside each agent, by the rules of {@code POST /leader/tasks/ID/renew}. Thread-safe. */
final class LeadClient {
    private static final int GRACE = 200;
    private static final int TRUSTED = 2_000;
    private static final int NEEDED_TO_START = 1_250;

    private final Journal journal;
    private final Api api;
    private final LeaderCheck leaders;
    private final Map<Integer, Long> runsUntil = new ConcurrentHashMap<>();
    private final AtomicLong tasks = new AtomicLong();

    LeadClient(Journal journal, Api api, LeaderCheck leaders) {
        this.journal = journal;
        this.api = api;
        this.leaders = leaders;
    }

    /** Waits for leadership, and runs the function until that ends. The function needs its whole grace to stop. */
    void next(int node) {
        String task = "/leader/tasks/t" + tasks.incrementAndGet();
        renewWhileLeading(node, task);
        if (runsUntil.computeIfPresent(node, (_, until) -> Math.min(until, Time.now() + GRACE)) != null) {
            Time.sleep(GRACE);
            runsUntil.remove(node);
            journal.note("FUNCTION has ended on " + Cluster.name(node));
        }
        api.post(node, task + "/release", new JsonObject());
    }

    private void renewWhileLeading(int node, String task) {
        long firstEpoch = Long.MAX_VALUE;
        long trustedUntil = Long.MAX_VALUE;
        while (!Thread.currentThread().isInterrupted() && Time.now() < trustedUntil) {
            long sent = Time.now();
            Api.Answer answer = api.post(node, task + "/renew", JsonObject.of("grace_ms", GRACE));
            if (!answer.isOk()) {
                Time.sleep(100);
                continue;
            }
            JsonObject lease = answer.json();
            if (lease.getBoolean("is_self")
                    && Time.now() < trustedUntil
                    && lease.getLong("since_epoch") <= firstEpoch) {
                firstEpoch = Math.min(firstEpoch, lease.getLong("epoch"));
                trustedUntil = sent + lease.getLong("held_ms") + TRUSTED;
                if (runsUntil.containsKey(node)
                        || (lease.getBoolean("may_start") && trustedUntil - Time.now() >= NEEDED_TO_START)) {
                    runUntil(node, trustedUntil + GRACE);
                }
            } else if (firstEpoch != Long.MAX_VALUE) {
                return;
            }
        }
    }

    private void runUntil(int node, long end) {
        if (runsUntil.put(node, end) != null) {
            return;
        }
        journal.coverage().count("functions");
        journal.note("FUNCTION starts on " + Cluster.name(node));
        runsUntil.forEach((other, until) -> {
            if (other != node && until > Time.now()) {
                leaders.failUnlessExcused(
                        Violation.TWO_FUNCTIONS, "on " + Cluster.name(node) + " and " + Cluster.name(other));
            }
        });
    }
}
