package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter and two pool members, which would be its majority if they counted. */
class PoolIT {
    @Test
    void poolMembersUseTheStateAndVanishWithoutAnElection(@TempDir Path root) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0");
        environment.put("RINGRIFT_MEMBERSHIP_MODE", "swim");
        try (AgentCluster cluster = new AgentCluster(root, 3, environment)) {
            AgentProcess voter = cluster.agent("n-0");
            List<AgentProcess> pool = cluster.agents().subList(1, 3);
            cluster.agents()
                    .forEach(agent -> agent.configure(Map.of("RINGRIFT_PEERS", "n-0=127.0.0.1:" + voter.port())));
            pool.forEach(agent -> agent.configure(Map.of("RINGRIFT_POOL", "gpu")));
            cluster.start().awaitRaft(cluster.agents());
            JsonObject leader = cluster.awaitLeader();

            new StateClient(pool.getFirst()).put("/kv/a", "{\"value\": 1}").expect(200);
            new StateClient(pool.getLast()).get("/kv/a").expect(200);
            SwimCluster.awaitSource(cluster.agents(), "swim");
            awaitPool(voter, "alive");
            assertThat(SwimCluster.members(voter).stream()
                            .collect(Collectors.toMap(
                                    member -> member.getString("node_id"), member -> member.getString("pool", ""))))
                    .isEqualTo(Map.of("n-0", "", "n-1", "gpu", "n-2", "gpu"));

            pool.forEach(AgentProcess::kill);
            awaitPool(voter, "failed");
            assertThat(cluster.awaitLeader().getLong("epoch")).isEqualTo(leader.getLong("epoch"));
            assertThat(voter.get("/status").orElseThrow().getJsonArray("peers")).isEmpty();
            new StateClient(voter).put("/kv/a", "{\"value\": 2}").expect(200);
        }
    }

    private static void awaitPool(AgentProcess voter, String state) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(voter.get("/status")
                                .orElseThrow()
                                .getJsonArray("pools")
                                .getJsonObject(0)
                                .getInteger(state))
                        .isEqualTo(2));
    }
}
