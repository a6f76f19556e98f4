package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work, and who waits for it, at three voters and one agent that follows. Each test leaves nothing pending. */
class WorkIT {
    @TempDir
    private static Path root;

    private static AgentCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new AgentCluster(root, 4, AgentCluster.THREE_VOTERS).start();
        cluster.awaitRaft(cluster.agents());
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    @Test
    void aSweepIsSubmittedFollowedAndDeletedThroughAnAgentThatDoesNotVote() throws Exception {
        StateClient client = new StateClient(cluster.agent("n-3"));
        String items = """
                [{"work_id": "a/b-0", "work_type": "sweep", "hold_seconds": 600},
                 {"work_id": "a/b-1", "work_type": "sweep", "hold_seconds": 600}]""";
        client.post("/work?if_exists=skip", items).expect(201);
        assertThat(client.post("/work?if_exists=skip", items).text()).doesNotContain("true");
        String cursor = client.get("/work-ended?cursor=now").expect(200).getString("cursor");
        CompletableFuture<JsonObject> ended =
                CompletableFuture.supplyAsync(() -> client.get("/work-ended?prefix=a/&wait_seconds=30&cursor=" + cursor)
                        .expect(200));
        await().atMost(AgentCluster.PATIENCE).until(() -> metric("ringrift_state_waiting") > 0);

        String claim = "{\"node_id\": \"w\", \"work_types\": [\"sweep\"]";
        assertThat(client.post("/work/claim", claim + ", \"resting_types\": [\"sweep\"]}")
                        .text())
                .contains("[]");
        assertThat(client.get("/work/a%2Fb-0").expect(200).getString("pending_reason"))
                .isEqualTo("resting");
        client.post("/work/claim", claim + ", \"spare_types\": [\"sweep\"]}").expect(200);
        client.post("/work/a%2Fb-0/fail", "{\"node_id\": \"w\", \"attempt\": 1, \"error\": \"bad\", \"retry\": false}")
                .expect(200);

        JsonObject failed =
                ended.get(20, TimeUnit.SECONDS).getJsonArray("items").getJsonObject(0);
        assertThat(failed.getJsonArray("history").getJsonObject(0).getString("error"))
                .isEqualTo("bad");
        assertThat(client.get("/work/stats?prefix=a/").expect(200).getLong("total"))
                .isEqualTo(2);
        assertThat(client.get("/work?prefix=a/&order=newest&brief=true&limit=1").text())
                .contains("a/b-1")
                .doesNotContain("config");
        client.post("/work-bulk/delete", "{}").expect(400);
        assertThat(client.post("/work-bulk/delete", "{\"prefix\": \"a/\"}")
                        .expect(200)
                        .getLong("changed"))
                .isEqualTo(2);
    }

    @Test
    void programsAreToldWhatThisAgentDoesNotKnow() {
        StateClient client = new StateClient(cluster.agent("n-3"));
        assertThat(client.post("/work", "{\"work_type\": \"t\", \"colour\": 1}").text())
                .contains("is not known", "\"unknown\":[\"colour\"]");
        assertThat(client.get("/work?colour=red").text()).contains("is not known", "\"unknown\":[\"colour\"]");
        assertThat(client.get("/colours").text())
                .contains("There is nothing at this path", "\"reason\":\"unknown_path\"");
    }

    @Test
    void idsThatNoUrlCanNameAreRefused() {
        StateClient client = new StateClient(cluster.agent("n-3"));
        for (String id : List.of("stats", "claim", ".", "..")) {
            StateClient.Answer answer = client.post("/work", "{\"work_type\": \"t\", \"work_id\": \"" + id + "\"}");
            assertThat(answer.expect(400).getString("error")).contains("work_id", id);
        }
        for (String id : List.of("...", "a/../b", "./", "/", "%2e", "a b+c", "?#", "stats/", "\u00e4;x")) {
            client.post(
                            "/work",
                            new JsonObject()
                                    .put("work_type", "t")
                                    .put("work_id", id)
                                    .encode())
                    .expect(201);
            String path =
                    "/work/" + URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20");
            assertThat(client.get(path).expect(200).getString("work_id")).isEqualTo(id);
            client.post(path + "/cancel", "").expect(200);
            client.delete(path).expect(200);
        }
    }

    @Tag("long")
    @Test
    void whoWaitsWritesNothingToTheLogAndEachGetsAPieceOfWhatComes() throws Exception {
        int each = 300;
        List<CompletableFuture<String>> claims = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (AgentProcess agent : cluster.agents()) {
                StateClient client = new StateClient(agent);
                String claim = "{\"node_id\": \"" + agent.nodeId() + "\", \"wait_seconds\": 30}";
                for (int i = 0; i < each; i++) {
                    claims.add(CompletableFuture.supplyAsync(() -> claimOne(client, claim), threads));
                }
            }
            await().atMost(AgentCluster.PATIENCE).until(() -> metric("ringrift_state_waiting") >= 4 * each);
            double before = metric("ringrift_raft_commands_total");
            TimeUnit.SECONDS.sleep(5);
            assertThat(metric("ringrift_raft_commands_total") - before)
                    .as("housekeeping, whoever waits")
                    .isLessThan(30);

            String work = "[" + "{\"work_type\": \"t\"},".repeat(each - 1) + "{\"work_type\": \"t\"}]";
            StateClient client = new StateClient(cluster.agent("n-3"));
            for (int i = 0; i < 4; i++) {
                client.post("/work", work).expect(201);
            }
            Set<String> claimed = new HashSet<>();
            for (CompletableFuture<String> claim : claims) {
                claimed.add(claim.get(60, TimeUnit.SECONDS));
            }
            assertThat(claimed).hasSize(4 * each);
        }
    }

    /** Its answer is remembered, and there is nothing to wait for; work that came meanwhile is for others. */
    @Test
    void whoWaitsAgainUnderAnAnsweredKeyIsAnsweredAtOnceAndWritesNoMoreThanThat() {
        for (AgentProcess agent : List.of(cluster.agent("n-0"), cluster.agent("n-3"))) {
            StateClient client = new StateClient(agent);
            String type = "again-" + agent.nodeId();
            String claim = "{\"node_id\": \"n-0\", \"wait_seconds\": 1, \"work_types\": [\"" + type + "\"]}";
            String longer = claim.replace("\"wait_seconds\": 1", "\"wait_seconds\": 30");
            assertThat(client.send("POST", "/work/claim", claim, "Idempotency-Key", type)
                            .expect(200)
                            .getJsonArray("items"))
                    .isEmpty();
            client.post("/work", "{\"work_id\": \"" + type + "\", \"work_type\": \"" + type + "\"}")
                    .expect(201);
            double before = metric("ringrift_raft_commands_total");

            long began = System.nanoTime();
            assertThat(client.send("POST", "/work/claim", longer, "Idempotency-Key", type)
                            .expect(200)
                            .getJsonArray("items"))
                    .isEmpty();

            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .as(agent.nodeId())
                    .isLessThan(Duration.ofSeconds(30));
            assertThat(metric("ringrift_raft_commands_total") - before)
                    .as("housekeeping, and the repetition")
                    .isLessThan(30);
            client.delete("/work/" + type).expect(200);
        }
    }

    /** On a busy machine the first wait may be over before there is any work. */
    private static String claimOne(StateClient client, String claim) {
        JsonArray items = new JsonArray();
        for (int i = 0; i < 4 && items.isEmpty(); i++) {
            items = client.post("/work/claim", claim).expect(200).getJsonArray("items");
        }
        return items.getJsonObject(0).getString("work_id");
    }

    /** The sum over all agents. */
    private double metric(String name) {
        return cluster.agents().stream()
                .flatMap(agent -> new StateClient(agent).get("/metrics").text().lines())
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .sum();
    }

    @Test
    void whatIsClaimedForClientsThatHaveGoneGoesBack() throws Exception {
        StateClient client = new StateClient(cluster.agent("n-3"));
        client.post("/work", "[" + "{\"work_type\": \"t\"},".repeat(39) + "{\"work_type\": \"t\"}]")
                .expect(201);
        byte[] claim = """
                POST /work/claim HTTP/1.1\r
                Host: localhost\r
                Content-Type: application/json\r
                Content-Length: 18\r
                \r
                {"node_id": "n-3"}""".getBytes(StandardCharsets.US_ASCII);
        for (AgentProcess agent : cluster.agents()) {
            for (int i = 0; i < 10; i++) {
                try (Socket socket = new Socket("127.0.0.1", agent.port())) {
                    socket.getOutputStream().write(claim);
                }
            }
        }
        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(
                        () -> assertThat(client.get("/work/stats").expect(200).getInteger("pending"))
                                .isEqualTo(40));
        assertThat(client.post("/work/claim", "{\"node_id\": \"n-3\", \"max\": 40}")
                        .expect(200)
                        .getJsonArray("items"))
                .hasSize(40)
                .allSatisfy(item ->
                        assertThat(((JsonObject) item).getInteger("attempts")).isEqualTo(1));
    }

    @Test
    void oneRequestCompletesSeveralItemsAndClaimsTheNextOnes() {
        for (AgentProcess agent : cluster.agents()) {
            StateClient client = new StateClient(agent);
            for (int i = 0; i < 5; i++) {
                client.post("/work", "{\"work_id\": \"batch-%d\", \"work_type\": \"batch\"}".formatted(i))
                        .expect(201);
            }
            client.post("/work/claim", "{\"node_id\": \"n-0\", \"work_types\": [\"batch\"], \"max\": 3}")
                    .expect(200);
            String report = """
                    {"work_id": "batch-%d", "node_id": "n-0", "attempt": %d, "result": [1.50], "next_types": %s}""";
            String types = "[\"batch\"]";
            client.post(
                            "/work-bulk/complete",
                            Collections.nCopies(33, report.formatted(0, 1, types))
                                    .toString())
                    .expect(400);
            client.post(
                            "/work-bulk/complete",
                            List.of(report.formatted(0, 1, types), report.formatted(1, 1, "[\"x\"]"))
                                    .toString())
                    .expect(400);

            JsonObject answer = client.post(
                            "/work-bulk/complete",
                            List.of(
                                            report.formatted(0, 1, types),
                                            report.formatted(1, 2, "null"),
                                            report.formatted(2, 1, types))
                                    .toString())
                    .expect(200);

            assertThat(answer.getJsonArray("refused")).hasSize(1);
            assertThat(answer.getJsonArray("refused").getJsonObject(0).getMap())
                    .containsEntry("work_id", "batch-1")
                    .containsEntry("code", "STALE_ATTEMPT");
            assertThat(answer.getJsonArray("next"))
                    .extracting(item -> ((JsonObject) item).getString("work_id"))
                    .containsExactly("batch-3", "batch-4");
            assertThat(client.get("/work/batch-2").expect(200).getJsonArray("result"))
                    .containsExactly(1.5);
            client.post(
                            "/work-bulk/complete",
                            Stream.of(1, 3, 4)
                                    .map(i -> report.formatted(i, 1, "null"))
                                    .toList()
                                    .toString())
                    .expect(200);
            assertThat(client.post("/work-bulk/delete", "{\"type\": \"batch\"}")
                            .expect(200)
                            .getInteger("changed"))
                    .isEqualTo(5);
        }
    }

    @Test
    void theNextItemMayDependOnTheCompletedOne() {
        for (AgentProcess agent : cluster.agents()) {
            StateClient client = new StateClient(agent);
            int length = 30;
            client.post("/work", "{\"work_id\": \"link-0\", \"work_type\": \"chain\"}")
                    .expect(201);
            client.post("/work/claim", "{\"node_id\": \"n-0\", \"work_types\": [\"chain\"]}")
                    .expect(200);
            for (int i = 1; i <= length; i++) {
                client.post("/work", """
                        {"work_id": "link-%d", "work_type": "chain", "depends_on": ["link-%d"]}""".formatted(i, i - 1)).expect(201);

                JsonObject completed =
                        client.post("/work/link-" + (i - 1) + "/complete", """
                        {"node_id": "n-0", "attempt": 1, "next_types": ["chain"]}""").expect(200);

                assertThat(completed.getJsonObject("next"))
                        .as("after %s", completed)
                        .isNotNull();
            }
            client.post("/work/link-" + length + "/release", "{\"node_id\": \"n-0\", \"attempt\": 1}")
                    .expect(200);
            for (int i = length; i >= 0; i--) {
                client.delete("/work/link-" + i).expect(200);
            }
        }
    }

    @Test
    void workIsCompletedAndTheNextClaimedByOneRequestThroughEveryAgent() throws Exception {
        for (AgentProcess agent : cluster.agents()) {
            StateClient client = new StateClient(agent);
            client.post("/work", """
                    [{"work_id": "a", "work_type": "t"}, {"work_id": "b", "work_type": "t"}, {"work_id": "c", "work_type": "u"}]""").expect(201);
            client.post("/work/claim", "{\"node_id\": \"n-0\"}").expect(200);
            String next = "{\"node_id\": \"%s\", \"attempt\": %d, \"result\": 7, \"next_types\": [\"t\"]}";

            client.post("/work/a/complete", next.formatted("n-0", 2)).expect(409);
            client.post("/work/a/complete", next.formatted("n-1", 1)).expect(409);
            await("what was claimed with a refused result goes back")
                    .atMost(AgentCluster.PATIENCE)
                    .until(() -> client.get("/work/b")
                            .expect(200)
                            .getString("status")
                            .equals("pending"));

            JsonObject first =
                    client.post("/work/a/complete", next.formatted("n-0", 1)).expect(200);
            assertThat(first.getString("status")).isEqualTo("completed");
            assertThat(first.getInteger("result")).isEqualTo(7);
            assertThat(first.getJsonObject("next").getString("work_id")).isEqualTo("b");
            assertThat(first.getJsonObject("next").getInteger("attempts")).isEqualTo(1);
            int attempt = first.getJsonObject("next").getInteger("attempt");
            client.post("/work/b/start", "{\"node_id\": \"n-0\", \"attempt\": " + attempt + "}")
                    .expect(200);
            JsonObject last = client.post("/work/b/complete", next.formatted("n-0", attempt))
                    .expect(200);
            assertThat(last.containsKey("next")).isTrue();
            assertThat(last.getValue("next")).isNull();
            for (String id : List.of("a", "b", "c")) {
                client.delete("/work/" + id).expect(200);
            }
        }
    }

    @Test
    void aWorkerThatDiesLosesItsWorkThoughItsNodeLives() throws Exception {
        StateClient client = new StateClient(cluster.agent("n-3"));
        client.post("/work", "{\"work_id\": \"w\", \"work_type\": \"t\", \"heartbeat_seconds\": 8}")
                .expect(201);
        client.post("/work/claim", "{\"node_id\": \"n-3\"}").expect(200);
        client.post("/work/w/start", "{\"node_id\": \"n-3\", \"attempt\": 1}").expect(200);
        // This pause tells a lease that runs from the heartbeat from one that runs from the start.
        TimeUnit.SECONDS.sleep(2);
        long beat = System.nanoTime();
        client.post("/work/w/heartbeat", "{\"node_id\": \"n-3\", \"attempt\": 1, \"progress\": 7}")
                .expect(200);
        JsonObject second = client.post("/work/claim", "{\"node_id\": \"n-3\", \"wait_seconds\": 30}")
                .expect(200)
                .getJsonArray("items")
                .getJsonObject(0);
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beat)).isGreaterThan(7_500);
        assertThat(second.getInteger("attempt")).isEqualTo(2);
        assertThat(second.getInteger("progress")).isEqualTo(7);
        assertThat(client.post("/work/w/heartbeat", "{\"node_id\": \"n-3\", \"attempt\": 1}")
                        .expect(409)
                        .getString("code"))
                .isEqualTo("STALE_ATTEMPT");
        CompletableFuture<StateClient.Answer> end =
                CompletableFuture.supplyAsync(() -> client.get("/work/w?wait_seconds=30"));
        client.post("/work/w/start", "{\"node_id\": \"n-3\", \"attempt\": 2}").expect(200);
        client.post("/work/w/complete", "{\"node_id\": \"n-3\", \"attempt\": 2, \"result\": 5}")
                .expect(200);
        assertThat(end.get(60, TimeUnit.SECONDS).expect(200).getInteger("result"))
                .isEqualTo(5);
    }
}
