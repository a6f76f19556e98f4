package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Job output at three voters, written and read through a fourth agent that does not vote. */
class OutputIT {
    private static final List<String> IDS =
            IntStream.range(0, 9).mapToObj(i -> "job-" + i).toList();

    @TempDir
    private Path root;

    private AgentCluster cluster;
    private StateClient client;

    private void start() {
        cluster.start();
        cluster.awaitRaft(cluster.agents());
        client = new StateClient(cluster.agent("n-3"));
        IDS.forEach(id -> client.startWork(id, "worker"));
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    void outputOutlivesItsAgentAndAnyOneVoter() {
        cluster = new AgentCluster(root, 4, AgentCluster.THREE_VOTERS);
        start();
        IDS.forEach(id -> write(id, 0, "one "));

        cluster.agent("n-0").kill();
        IDS.forEach(id -> write(id, 4, "two "));
        IDS.forEach(id -> awaitOutput(id, "one two ", "n-0"));

        cluster.agent("n-0").loseDisk();
        cluster.agent("n-0").start();
        IDS.forEach(id -> write(id, 8, "three"));
        cluster.agent("n-3").kill();
        cluster.agent("n-1").kill();
        cluster.agent("n-1").start();
        client = new StateClient(cluster.agent("n-0"));

        IDS.forEach(id -> awaitOutput(id, "one two three"));
    }

    @Tag("long")
    @Test
    void aVoterThatHangsHoldsUpNoWriter() {
        cluster = new AgentCluster(root, 4, AgentCluster.THREE_VOTERS);
        start();
        String leader = cluster.awaitLeader().getString("leader");
        String follower = leader.equals("n-0") ? "n-1" : "n-0";

        cluster.agent(follower).signal("STOP");

        IDS.forEach(
                id -> client.post("/work/" + id + "/output", message(0, "one")).expect(200));
        IDS.forEach(id -> awaitOutput(id, "one", follower));
    }

    @Tag("long")
    @Test
    void switchingItOffDeletesTheFilesWithoutARestart() {
        cluster = new AgentCluster(root, 4, AgentCluster.THREE_VOTERS);
        start();
        IDS.forEach(id -> write(id, 0, "a secret"));
        assertThat(root.resolve("n-0/data/output")).isNotEmptyDirectory();

        String off = new JsonObject()
                .put("generation", 1)
                .put("keys", Map.of("RINGRIFT_WORK_OUTPUT_ENABLED", "false"))
                .encode();
        cluster.agents()
                .forEach(agent -> new StateClient(agent).put("/config", off).expect(200));

        await().atMost(AgentCluster.PATIENCE).untilAsserted(() -> {
            assertThat(root.resolve("n-0/data/output")).isEmptyDirectory();
            assertThat(client.post("/work/job-0/output", message(8, "more"))
                            .expect(200)
                            .getMap())
                    .isEqualTo(Map.of("enabled", false, "stored", false));
        });
        assertThat(client.get("/work/job-0/output").expect(200).getBoolean("enabled"))
                .isFalse();
    }

    private static String message(long offset, String text) {
        return new JsonObject()
                .put("node_id", "worker")
                .put("attempt", 1)
                .put("offset", offset)
                .put("text", text)
                .encode();
    }

    private void write(String id, long offset, String text) {
        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> client.post("/work/" + id + "/output", message(offset, text))
                        .expect(200));
    }

    private void awaitOutput(String id, String text, String... unreachable) {
        await().atMost(AgentCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> {
            JsonObject output = client.get("/work/" + id + "/output").expect(200);
            assertThat(output.getJsonArray("parts"))
                    .containsExactly(new JsonObject().put("offset", 0).put("text", text));
            assertThat(output.getJsonArray("unreachable")).containsExactly((Object[]) unreachable);
        });
    }
}
