package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that was restored into a cluster of another name. */
class DiskTakeOverIT {
    @Test
    void isLeftAloneUntilItsOwnerIsNamed(@TempDir Path root) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.putAll(Map.of("RAFT_VOTERS", "n-0", "RINGRIFT_CLUSTER_NAME", "old/demo"));
        try (AgentCluster cluster = new AgentCluster(root, 1, environment)) {
            AgentProcess agent = cluster.agent("n-0");
            cluster.start().awaitRaft(cluster.agents());
            new StateClient(agent).put("/kv/a", "{\"value\": 7}").expect(200);
            agent.kill();

            agent.configure(Map.of("RINGRIFT_CLUSTER_NAME", "new/demo")).start();
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> agent.text("/status").orElse("").contains("holds the state of cluster old/demo,"));
            assertThat(agent.get("/status")
                            .orElseThrow()
                            .getJsonObject("swim_raft")
                            .getJsonObject("raft")
                            .getJsonObject("problem"))
                    .isEqualTo(JsonObject.of("code", "foreign-disk", "cluster", "old/demo"));
            agent.kill();

            agent.configure(Map.of("RINGRIFT_RAFT_DISKS_OF", "old/demo")).start();
            cluster.awaitRaft(cluster.agents());
            assertThat(new StateClient(agent).get("/kv/a").expect(200).getInteger("value"))
                    .isEqualTo(7);
            assertThat(agent.get("/status").orElseThrow().getString("cluster")).isEqualTo("new/demo");
        }
    }
}
