package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A frozen leader breaks no connection, like one whose host is lost. */
class FrozenLeaderIT {
    @Test
    void whatWasForwardedToItGoesToTheNextLeader(@TempDir Path root) {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.DEFAULT_VOTERS).start()) {
            cluster.awaitRaft(cluster.agents());
            AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
            StateClient follower = new StateClient(cluster.agents().stream()
                    .filter(agent -> !agent.equals(leader))
                    .findFirst()
                    .orElseThrow());
            CompletableFuture<StateClient.Answer> claim = CompletableFuture.supplyAsync(
                    () -> follower.post("/work/claim", "{\"node_id\": \"w\", \"wait_seconds\": 30}"));
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> SwimCluster.metric(leader, "ringrift_state_waiting") == 1);

            leader.signal("STOP");
            follower.post("/work", "{\"work_id\": \"once\", \"work_type\": \"t\"}")
                    .expect(201);

            // At the frozen leader the claim would wait for its whole half minute.
            assertThat(claim)
                    .succeedsWithin(Duration.ofSeconds(25))
                    .satisfies(answer ->
                            assertThat(answer.expect(200).getJsonArray("items")).hasSize(1));
            leader.signal("CONT");
            cluster.awaitLeader();
            assertThat(follower.get("/work").expect(200).getJsonArray("items")).hasSize(1);
        }
    }
}
