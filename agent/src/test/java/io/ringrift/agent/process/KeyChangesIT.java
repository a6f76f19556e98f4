package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.KeyChange;
import io.ringrift.client.RingRift;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Long polls for keys at real agents. */
@Timeout(240)
class KeyChangesIT {
    @TempDir
    private Path root;

    private static Iterator<KeyChange> changes(AgentProcess agent) {
        return RingRift.builder()
                .url("http://127.0.0.1:" + agent.port())
                .build()
                .keys()
                .changes("a/")
                .iterator();
    }

    @Test
    void aWaitOutlastsOtherKeysAndItsLeaderAndEndsWithARestore() throws Exception {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start()) {
            cluster.awaitRaft(cluster.agents());
            AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
            AgentProcess follower = cluster.agent(leader.nodeId().equals("n-0") ? "n-1" : "n-0");
            StateClient client = new StateClient(follower);
            client.put("/kv/a/1", "{\"value\": 1}").expect(200);
            Iterator<KeyChange> changes = changes(follower);
            assertThat(changes.next().key()).isEqualTo("a/1");
            client.get("/kv-changes?cursor=7").expect(400);
            client.get("/kv-changes?key=a&prefix=a").expect(400);

            String cursor = client.get("/kv-changes").expect(200).getString("cursor");
            String wait = "/kv-changes?key=a/1&cursor=" + cursor + "&wait_seconds=";
            JsonObject idle = client.get(wait + 1).expect(200);
            assertThat(idle.getJsonArray("items")).isEmpty();

            CompletableFuture<StateClient.Answer> waiting =
                    CompletableFuture.supplyAsync(() -> client.get(wait + 30), Thread::startVirtualThread);
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> SwimCluster.metric(leader, "ringrift_state_waiting") == 1);
            client.put("/kv/a/10", "{\"value\": 2}").expect(200);
            assertThat(changes.next().key()).isEqualTo("a/10");
            leader.kill();
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> client.get("/kv/a/1").status() == 200);
            assertThat(waiting).isNotDone();
            byte[] backup = client.bytes("/raft/backup");
            client.delete("/kv/a/1").expect(200);

            assertThat(waiting.get(10, TimeUnit.SECONDS).expect(200).getJsonArray("items"))
                    .containsExactly(new JsonObject().put("key", "a/1").put("deleted", true));
            assertThat(changes.next()).isEqualTo(new KeyChange("a/1", Optional.empty()));

            client.upload("/raft/restore", backup).expect(200);
            assertThat(client.get(wait + 30)
                            .expect(410)
                            .getJsonObject("details")
                            .getString("reason"))
                    .isEqualTo("restored");
            assertThat(changes.next().current())
                    .hasValueSatisfying(key -> assertThat(key.key()).isEqualTo("a/1"));
        }
    }
}
