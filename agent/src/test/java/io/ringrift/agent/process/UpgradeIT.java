package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters of the last release are replaced by this version one by one, and then by the release again. */
@Tag("releases")
class UpgradeIT {
    private static final int ROUNDS = 10;
    private static final int KEYS_A_ROUND = 10;
    private static final AtomicInteger KEYS = new AtomicInteger();

    @TempDir
    private Path root;

    @Test
    void whatTheLastReleaseStoredOpensWholeAndItOpensWhatThisOneStored() {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS)) {
            List<AgentProcess> voters = cluster.agents();
            StateClient client = new StateClient(voters.getFirst());
            Path released = ReleasedVersion.agentJar();
            voters.forEach(voter -> voter.use(released));
            cluster.start();
            cluster.awaitRaft(voters);

            for (Path next : List.of(AgentProcess.jar(), released)) {
                String name = next.equals(released) ? "by-this-one" : "by-the-release";
                String leased = "{\"work_id\": \"" + name + "\", \"work_type\": \"t\", \"heartbeat_seconds\": 600}";
                await().atMost(AgentCluster.PATIENCE)
                        .until(() -> ask(client, "POST", "/work", leased).status() == 201);
                fill(client, name);
                String before = content(client);
                if (next.equals(released)) {
                    assertThat(get(client, "/work-ended").getString("cursor")).isNotNull();
                    // The release opens a snapshot of everything at this voter, and replays the log at the others.
                    ask(new StateClient(voters.getLast()), "POST", "/raft/snapshot", "")
                            .expect(200);
                }
                for (AgentProcess voter : voters) {
                    voter.stop();
                    voter.use(next).start();
                    awaitFollowing(cluster, voter);
                    assertThat(content(client))
                            .as("%s, after %s", name, voter.nodeId())
                            .isEqualTo(before);
                }
            }
            restoreAmongOlderVoters(cluster, voters);
        }
    }

    private static void restoreAmongOlderVoters(AgentCluster cluster, List<AgentProcess> voters) {
        AgentProcess newer = voters.getFirst();
        newer.stop();
        newer.use(AgentProcess.jar()).start();
        awaitFollowing(cluster, newer);
        StateClient client = new StateClient(newer);
        byte[] backup = client.bytes("/raft/backup");

        await().atMost(AgentCluster.PATIENCE)
                .until(() -> client.upload("/raft/restore", backup).status() == 200);

        JsonObject key = get(client, "/kv/by-the-release/0");
        assertThat(key.getLong("version")).isGreaterThan(1L << 50);
        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> assertThat(voters)
                        .extracting(voter -> get(new StateClient(voter), "/kv/by-the-release/0?consistency=stale")
                                .getLong("version"))
                        .containsOnly(key.getLong("version")));
    }

    /** Keys, work, jobs and locks, some of them in a snapshot and some behind it. */
    private static void fill(StateClient client, String name) {
        for (int round = 0; round < ROUNDS; round++) {
            if (round == ROUNDS / 2) {
                ask(client, "POST", "/raft/snapshot", "").expect(200);
            }
            for (int i = 0; i < KEYS_A_ROUND; i++) {
                ask(client, "PUT", "/kv/" + name + "/" + i, "{\"value\": \"" + "x".repeat(round * i) + "\"}")
                        .expect(200);
            }
            String id = name + "-" + round;
            ask(client, "POST", "/work", "{\"work_id\": \"" + id + "\", \"work_type\": \"t\"}")
                    .expect(201);
            finishWork(client, id + "-done");
            ask(client, "PUT", "/jobs/" + id, "{\"node_id\": \"n-0\", \"image\": \"trainer:4\"}")
                    .expect(200);
            ask(client, "POST", "/locks/" + id + "/acquire", "{\"owner\": \"a\", \"ttl_seconds\": 3600}")
                    .expect(200);
        }
    }

    /** A snapshot puts its result into a file. */
    private static void finishWork(StateClient client, String id) {
        ask(
                        client,
                        "POST",
                        "/work",
                        JsonObject.of("work_id", id, "work_type", "done").encode())
                .expect(201);
        ask(client, "POST", "/work/claim", "{\"node_id\": \"w\", \"work_types\": [\"done\"]}")
                .expect(200);
        ask(client, "POST", "/work/" + id + "/start", "{\"node_id\": \"w\", \"attempt\": 1}")
                .expect(200);
        String report = JsonObject.of("node_id", "w", "attempt", 1, "result", id.repeat(200))
                .encode();
        ask(client, "POST", "/work/" + id + "/complete", report).expect(200);
    }

    /** As the documentation has it: again under the same key, as long as there is no leader. */
    private static StateClient.Answer ask(StateClient client, String method, String path, String body) {
        String key = "upgrade-" + KEYS.incrementAndGet();
        return await().atMost(AgentCluster.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> client.send(method, path, body, "Idempotency-Key", key),
                        answer -> !answer.text().contains("NO_QUORUM")
                                && !answer.text().contains("OUTCOME_UNKNOWN"));
    }

    private static JsonObject get(StateClient client, String path) {
        return ask(client, "GET", path, "").expect(200);
    }

    /** All of it but times, which pass. */
    private static String content(StateClient client) {
        List<Object> all = new ArrayList<>();
        JsonArray keys = get(client, "/kv?limit=1000").getJsonArray("items");
        all.add(keys);
        keys.forEach(key -> all.add(get(client, "/kv/" + ((JsonObject) key).getString("key"))));
        JsonArray work = get(client, "/work?limit=1000").getJsonArray("items");
        // These depend on which agent answers and which one leads.
        work.forEach(item -> ((JsonObject) item).fieldNames().removeAll(List.of("pending_reason", "pending_message")));
        all.add(work);
        JsonArray jobs = get(client, "/jobs?limit=1000").getJsonArray("items");
        all.add(jobs);
        jobs.forEach(job -> all.add(
                get(client, "/locks/" + ((JsonObject) job).getString("job_id")).getLong("token")));
        return new JsonArray(all).encodePrettily();
    }

    private static void awaitFollowing(AgentCluster cluster, AgentProcess voter) {
        cluster.awaitRaft(cluster.agents());
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(voter.get("/raft/status").orElseThrow().getString("role"))
                                .isIn("leader", "follower"));
    }
}
