package io.ringrift.agent.process;

import static org.awaitility.Awaitility.await;

import io.ringrift.agent.state.backup.CraftedBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The largest restores, with the image's flags and Raft's default timeouts. {@code bench/run restore} prints the table. */
@Tag("long")
@Tag("alone")
class RestorePauseIT {
    /** This leaves time for a full garbage collection. */
    private static final long MAX_ANSWER_MILLIS = 700;

    private final SoftAssertions softly = new SoftAssertions();

    @TempDir
    private Path root;

    @Test
    void votersKeepAnsweringAndKeepTheirLeader() throws IOException {
        byte[] keys = CraftedBackups.tinyKeys(280_000);
        byte[] noise = CraftedBackups.noise(58, 512 << 10);
        byte[] work = CraftedBackups.work(85_000, 0);
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.remove("RINGRIFT_RAFT_PROFILE");
        environment.put("RINGRIFT_MEMBERSHIP_MODE", "swim");
        String[] flags = ImageFlags.withoutCache().toArray(String[]::new);
        try (AgentCluster cluster = new AgentCluster(root, 3, environment)) {
            cluster.agents().forEach(agent -> agent.startWith(flags));
            cluster.awaitRaft(cluster.agents());
            for (AgentProcess agent : cluster.agents()) {
                await().atMost(AgentCluster.PATIENCE)
                        .until(() -> new StateClient(agent)
                                        .put("/kv/k0", "{\"value\": 1}")
                                        .status()
                                == 200);
                agent.get("/raft/status");
            }

            System.out.println(
                    "| backup, over the one before | restore, ms | slowest status, ms | slowest read, ms | elections |");
            System.out.println("|---|---|---|---|---|");
            // The states before and after each restore both have what is read, so a 404 would come from neither.
            restore(cluster, "280,000 keys", keys, "/kv/k0");
            restore(cluster, "280,000 keys", keys, "/kv/k0?consistency=stale");
            restore(cluster, "85,000 work items", work, "/kv-changes");
            restore(cluster, "85,000 work items", work, "/work/w0");
            restore(cluster, "29 MiB of random values", noise, "/kv-changes");
            restore(cluster, "280,000 keys", keys, "/kv-changes");
        }
        softly.assertAll();
    }

    private void restore(AgentCluster cluster, String name, byte[] backup, String read) {
        StateClient leader = new StateClient(cluster.agent(cluster.awaitLeader().getString("leader")));
        long term = term(leader);
        CompletableFuture<Long> restore = CompletableFuture.supplyAsync(
                () -> millis(() -> leader.upload("/raft/restore", backup).expect(200)), Thread::startVirtualThread);
        CompletableFuture<Long> status = slowestAnswer(cluster, "/raft/status", restore);
        CompletableFuture<Long> reads = slowestAnswer(cluster, read, restore);
        CompletableFuture.allOf(restore, status, reads).join();

        long elections = term(leader) - term;
        System.out.printf("| %s | %d | %d | %d | %d |%n", name, restore.join(), status.join(), reads.join(), elections);
        softly.assertThat(status.join()).as("slowest status during %s", name).isLessThan(MAX_ANSWER_MILLIS);
        softly.assertThat(elections).as("elections during %s", name).isZero();
    }

    private static CompletableFuture<Long> slowestAnswer(
            AgentCluster cluster, String path, CompletableFuture<?> until) {
        return cluster.agents().stream()
                .map(agent -> CompletableFuture.supplyAsync(
                        () -> poll(new StateClient(agent), path, until), Thread::startVirtualThread))
                .reduce((one, other) -> one.thenCombine(other, Math::max))
                .orElseThrow();
    }

    private static long poll(StateClient client, String path, CompletableFuture<?> until) {
        long slowest = 0;
        while (!until.isDone()) {
            slowest = Math.max(slowest, millis(() -> client.get(path).expect(200)));
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        return slowest;
    }

    private static long term(StateClient client) {
        return client.get("/raft/status").expect(200).getLong("term");
    }

    private static long millis(Runnable request) {
        long start = System.nanoTime();
        request.run();
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }
}
