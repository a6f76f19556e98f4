package io.ringrift.agent.process;

import static io.ringrift.agent.process.FinishedWorkLoad.assertKept;
import static io.ringrift.agent.process.FinishedWorkLoad.finished;
import static io.ringrift.agent.process.FinishedWorkLoad.run;
import static io.ringrift.agent.process.FinishedWorkLoad.send;
import static io.ringrift.agent.process.FinishedWorkLoad.work;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.SmallDisk;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finished work on the disks of real agents, with the images' flags and the default memory. */
class FinishedWorkIT {
    @TempDir
    private Path root;

    private AgentCluster cluster(int size, Map<String, String> environment) throws IOException {
        AgentCluster cluster = new AgentCluster(root, size, environment);
        for (AgentProcess agent : cluster.agents()) {
            agent.withDefaultMemory();
        }
        return cluster;
    }

    @Test
    void moreThanTheHeapSurvivesAKillANewVoterDamageAndARestore() throws IOException {
        survives(300, 200_000);
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void soDoesAFullStore() throws IOException {
        survives(100_000, 4_900);
    }

    private void survives(int count, int bytes) throws IOException {
        try (AgentCluster cluster = cluster(3, AgentCluster.THREE_VOTERS)) {
            cluster.start().awaitRaft(cluster.agents());
            AgentProcess first = cluster.agent("n-0");
            AgentProcess second = cluster.agent("n-1");
            AgentProcess third = cluster.agent("n-2");
            run(first, "job", 0, count, bytes);

            // The last results are only in the log, or in files that no snapshot names.
            cluster.agents().forEach(AgentProcess::kill);
            third.loseDisk();
            cluster.start();
            AtomicInteger more = new AtomicInteger();
            await().pollInSameThread().atMost(Duration.ofMinutes(3)).until(() -> {
                run(first, "meanwhile", more.get(), more.addAndGet(20), 100);
                send(first, "PUT", "/kv/load", "{\"value\": \"" + "x".repeat(500_000) + "\"}");
                return third.get("/status")
                                .map(status -> status.getJsonObject("replicated_state"))
                                .isPresent()
                        && finished(third).getLong("items") > count;
            });
            assertKept(third, "job", count, bytes);
            assertThat(cluster.agents()).noneMatch(agent -> agent.output().contains("cannot be read"));

            cluster.awaitVoters(List.of("n-0", "n-1", "n-2"));
            Path damaged = FinishedWorkLoad.files(second).getFirst();
            Files.write(damaged, new byte[(int) Files.size(damaged)]);
            assertThat(new StateClient(second)
                            .get("/work/job-0?consistency=stale")
                            .expect(500)
                            .getString("error"))
                    .contains("job-0", damaged.toString());
            new StateClient(second).post("/raft/repair", "").expect(200);
            FinishedWorkLoad.awaitWhole(second);
            assertKept(second, "job", count, bytes);

            byte[] backup = new StateClient(third).bytes("/raft/backup");
            run(first, "later", 0, 1, 10);
            new StateClient(second).upload("/raft/restore", backup).expect(200);
            new StateClient(first).get("/work/later-0").expect(404);
            assertKept(first, "job", count, bytes);
            assertThat(cluster.agents()).allMatch(AgentProcess::alive);
        }
    }

    @Test
    void aQueueThatIsFirstUsedWhileAVoterIsAwayKeepsItsResultsAlsoThroughARecovery() throws IOException {
        try (AgentCluster cluster = cluster(3, AgentCluster.THREE_VOTERS)) {
            cluster.start().awaitVoters(List.of("n-0", "n-1", "n-2"));
            AgentProcess first = cluster.agent("n-0");
            AgentProcess second = cluster.agent("n-1");
            send(first, "PUT", "/kv/begun", "{\"value\": 1}");
            cluster.agents().forEach(AgentProcess::kill);
            List.of(first, second).forEach(AgentProcess::start);

            run(first, "job", 0, 400, 100_000);
            assertKept(first, "job", 400, 100_000);

            List.of(first, second).forEach(AgentProcess::kill);
            second.loseDisk();
            cluster.agent("n-2").loseDisk();
            cluster.agents().forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_RECOVERY_GENERATION", "1")));
            cluster.start();
            assertKept(second, "job", 400, 100_000);
        }
    }

    @Test
    @Tag("root")
    @Tag("long")
    void aSmallVolumeBoundsFinishedWorkAndAFullOneLosesNothing() throws Exception {
        Map<String, String> alone = new HashMap<>(AgentCluster.THREE_VOTERS);
        alone.put("RAFT_VOTERS", "n-0");
        try (SmallDisk disk = SmallDisk.mount(root.resolve("n-0/data"), 256);
                AgentCluster cluster = cluster(1, alone)) {
            cluster.start().awaitRaft(cluster.agents());
            AgentProcess agent = cluster.agent("n-0");
            StateClient client = new StateClient(agent);
            JsonArray items = new JsonArray(IntStream.range(0, 80)
                    .mapToObj(i -> new JsonObject().put("number", i))
                    .toList());
            client.post(
                            "/work-sweeps/late",
                            new JsonObject()
                                    .put("work_type", "late")
                                    .put("items", items)
                                    .encode())
                    .expect(200);
            int ran = work(agent, "late", 500_000);

            run(agent, "flood", 0, 1_200, 300_000);

            assertThat(finished(agent).getLong("limit_bytes")).isBetween(30L << 20, 32L << 20);
            assertThat(client.get("/work/stats?by=type")
                            .json()
                            .getJsonObject("types")
                            .getJsonObject("late")
                            .getInteger("waiting_for_room"))
                    .isPositive()
                    .isEqualTo(80 - ran);
            assertThat(agent.text("/metrics").orElseThrow())
                    .contains("ringrift_work_waiting_for_room{type=\"late\"} " + (80 - ran))
                    .containsPattern("ringrift_work_forgotten_total\\{type=\"flood\"} 1\\d{3}");
            await().atMost(AgentCluster.PATIENCE).until(() -> agent.output().contains("waits for room"));
            assertThat(agent.output()).containsOnlyOnce("waits for room").doesNotContain("nearly full");

            client.post(
                            "/work",
                            new JsonArray(IntStream.range(0, 12)
                                            .mapToObj(i -> new JsonObject()
                                                    .put("work_id", "last-" + i)
                                                    .put("work_type", "last"))
                                            .toList())
                                    .encode())
                    .expect(201);
            client.post("/work/claim", "{\"node_id\": \"n-0\", \"work_types\": [\"last\"], \"max\": 12}")
                    .expect(200);

            List<String> reports = IntStream.range(0, 12)
                    .mapToObj(i -> new JsonObject()
                            .put("work_id", "last-" + i)
                            .put("node_id", "n-0")
                            .put("attempt", 1)
                            .put("result", FinishedWorkLoad.result("last-" + i, 200_000))
                            .encode())
                    .toList();
            List<String> refused = new ArrayList<>();
            for (String report : reports) {
                // A snapshot may have freed some space since.
                disk.fill(0);
                if (!refused.isEmpty()
                        || agent.code("POST", "/work-bulk/complete", report) != 200
                        || !isCompleted(agent, report)) {
                    refused.add(report);
                }
            }
            agent.kill();
            Files.delete(disk.fill(0));
            agent.start();

            assertThat(refused).isNotEmpty();
            refused.forEach(report -> send(agent, "POST", "/work-bulk/complete", report));
            assertKept(agent, "last", 12, 200_000);
            assertKept(agent, "late", ran, 500_000);
        }
    }

    private static boolean isCompleted(AgentProcess agent, String report) {
        return agent.get("/work/" + new JsonObject(report).getString("work_id") + "?consistency=stale")
                .filter(item -> item.getString("status").equals("completed"))
                .isPresent();
    }
}
