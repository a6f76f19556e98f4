package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator removes a pod once the voters no longer name it, so they must name it for as long as they need it. */
class UnfinishedVoterChangeIT {
    @Test
    void aVoterIsReportedUntilItsRemovalIsCommitted(@TempDir Path root) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0,n-1");
        try (AgentCluster cluster = new AgentCluster(root, 2, environment).start()) {
            cluster.awaitRaft(cluster.agents());
            String staying = cluster.awaitLeader().getString("leader");
            var leader = new StateClient(cluster.agent(staying));
            String change = JsonObject.of("generation", 2, "keys", JsonObject.of("RAFT_VOTERS", staying))
                    .encode();

            cluster.agent(staying.equals("n-0") ? "n-1" : "n-0").kill();
            leader.put("/config", change).expect(200);

            JsonObject stuck = await().atMost(AgentCluster.PATIENCE)
                    .until(() -> leader.get("/raft/status").expect(200), raft -> !raft.getBoolean("raft_available"));
            assertThat(stuck.getJsonArray("voters")).containsExactly("n-0", "n-1");
        }
    }
}
