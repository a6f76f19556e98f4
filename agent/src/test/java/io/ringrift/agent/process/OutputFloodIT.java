package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.SmallDisk;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hundred workers send several times what a real one may, to three voters with disks of 48 MiB. */
@Tag("long")
@Tag("root")
@Tag("alone")
class OutputFloodIT {
    private static final int WORKERS = 100;
    private static final Duration HALF = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final String TEXT = ("x".repeat(127) + "\n").repeat(256);

    @TempDir
    private Path root;

    private final List<SmallDisk> disks = new ArrayList<>();
    private final LongAdder sent = new LongAdder();
    private final LongAdder taken = new LongAdder();
    private AgentCluster cluster;

    @AfterEach
    void end() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        for (SmallDisk disk : disks) {
            disk.close();
        }
    }

    @Test
    void aFloodCausesNoElectionNoRefusalAndNoGrowthOfMemory() throws Exception {
        for (int i = 0; i < 3; i++) {
            disks.add(SmallDisk.mount(root.resolve("n-" + i + "/data"), 48));
        }
        Map<String, String> defaults = new HashMap<>(AgentCluster.THREE_VOTERS);
        defaults.remove("RINGRIFT_RAFT_PROFILE");
        cluster = new AgentCluster(root, 3, defaults).start();
        cluster.awaitRaft(cluster.agents());
        StateClient client = new StateClient(cluster.agent("n-0"));
        client.startWork("failure", "worker");
        client.post("/work/failure/output", message(0, "the cause")).expect(200);
        client.post("/work/failure/fail", "{\"node_id\": \"worker\", \"attempt\": 1}")
                .expect(200);
        List<Long> terms = terms();

        flood("first");
        List<Long> warm = residentBytes();
        flood("second");
        List<Long> after = residentBytes();

        System.out.printf(
                "%d MiB sent, %d MiB taken; resident MiB %s, then %s%n",
                sent.sum() >> 20,
                taken.sum() >> 20,
                warm.stream().map(bytes -> bytes >> 20).toList(),
                after.stream().map(bytes -> bytes >> 20).toList());
        assertThat(terms()).isEqualTo(terms);
        assertThat(taken.sum()).isGreaterThan(96 << 20);
        for (int i = 0; i < 3; i++) {
            assertThat(after.get(i)).isLessThan(warm.get(i) + (16 << 20));
            assertThat(cluster.agents().get(i).output()).doesNotContain("is nearly full");
        }
        await().untilAsserted(() ->
                assertThat(client.get("/work/failure/output").text()).contains("the cause"));
    }

    private void flood(String name) throws Exception {
        Instant end = Instant.now().plus(HALF);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> workers = new ArrayList<>();
            for (int i = 0; i < WORKERS; i++) {
                StateClient client = new StateClient(cluster.agents().get(i % 3));
                String id = name + "-" + i;
                client.startWork(id, "worker");
                workers.add(threads.submit(() -> work(client, id, end)));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
        }
    }

    private Void work(StateClient client, String id, Instant end) throws InterruptedException {
        for (long round = 0; Instant.now().isBefore(end); round++) {
            StateClient.Answer answer = client.post("/work/" + id + "/output", message(round * TEXT.length(), TEXT));
            sent.add(TEXT.length());
            if (answer.status() == 200) {
                taken.add(TEXT.length());
            } else {
                assertThat(answer.expect(503).getString("code")).isEqualTo("OVERLOADED");
            }
            if (round % 8 == 0) {
                client.post("/work/" + id + "/heartbeat", "{\"node_id\": \"worker\", \"attempt\": 1}")
                        .expect(200);
                client.put("/kv/" + id, "{\"value\": " + round + "}").expect(200);
            }
            Thread.sleep(INTERVAL);
        }
        client.post("/work/" + id + "/complete", "{\"node_id\": \"worker\", \"attempt\": 1}")
                .expect(200);
        return null;
    }

    private static String message(long offset, String text) {
        return new JsonObject()
                .put("node_id", "worker")
                .put("attempt", 1)
                .put("offset", offset)
                .put("text", text)
                .encode();
    }

    private List<Long> terms() {
        return cluster.agents().stream()
                .map(agent -> agent.get("/raft/status").orElseThrow().getLong("term"))
                .toList();
    }

    private List<Long> residentBytes() throws IOException {
        List<Long> all = new ArrayList<>();
        for (AgentProcess agent : cluster.agents()) {
            String status = Files.readString(Path.of("/proc/" + agent.pid() + "/status"));
            all.add(Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1")) << 10);
        }
        return all;
    }
}
