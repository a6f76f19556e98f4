package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agents of a cluster without volumes refuse additions, and keep serving what they have. */
class NoVolumeIT {
    private static final String STORAGE = "RINGRIFT_STATE_STORAGE";

    @Test
    void additionsFailAtOnceAndNameBothWays(@TempDir Path root) {
        var environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put(STORAGE, "refused");
        try (AgentCluster cluster = new AgentCluster(root, 3, environment).start()) {
            cluster.awaitRaft(cluster.agents());
            List<StateClient> clients =
                    cluster.agents().stream().map(StateClient::new).toList();
            StateClient client = clients.getFirst();
            byte[] backup = client.bytes("/raft/backup");

            clients.forEach(each -> assertRefusesAdditions(each, backup));
            assertThat(client.get("/status").json().getString("storage_problem"))
                    .contains("spec.storage");
            assertThat(clients)
                    .noneMatch(each -> each.get("/raft/status").json().getBoolean("holds_state"));

            configure(clients, 1, "any");
            client.put("/kv/kept", "{\"value\": 1}").expect(200);
            client.startWork("running", "w");

            configure(clients, 2, "refused");
            assertRefusesAdditions(client, backup);
            assertThat(client.get("/kv/kept").expect(200).getInteger("value")).isEqualTo(1);
            client.post("/work/running/complete", "{\"node_id\": \"w\", \"attempt\": 1}")
                    .expect(200);
            client.delete("/kv/kept").expect(200);
        }
    }

    @Test
    @Tag("long")
    void aMajorityOfNewPodsGetsALeaderWithoutAPerson(@TempDir Path root) {
        var environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put(STORAGE, "refused");
        try (AgentCluster cluster = new AgentCluster(root, 3, environment).start()) {
            cluster.awaitRaft(cluster.agents());
            long epoch = cluster.awaitLeader().getLong("epoch");
            AgentProcess follower = cluster.agents().stream()
                    .filter(agent -> !agent.get("/leader").orElseThrow().getBoolean("is_self"))
                    .findFirst()
                    .orElseThrow();
            List<AgentProcess> lost = cluster.agents().stream()
                    .filter(agent -> !agent.equals(follower))
                    .toList();

            lost.forEach(AgentProcess::kill);
            lost.forEach(AgentProcess::loseDisk);
            lost.forEach(AgentProcess::start);

            cluster.awaitRaft(cluster.agents());
            assertThat(cluster.awaitLeader().getLong("epoch")).isGreaterThan(epoch + 1_000);
            assertThat(cluster.agents()).noneMatch(agent -> agent.output().contains("Data loss"));
        }
    }

    @Test
    @Tag("long")
    void aNewGroupNamesAMissingVoterAndWaitsForNoOtherMember(@TempDir Path root) {
        var environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put(STORAGE, "refused");
        try (AgentCluster cluster = new AgentCluster(root, 5, environment).start()) {
            cluster.awaitRaft(cluster.agents());
            List<AgentProcess> voters = cluster.agents().subList(0, 3);

            cluster.agents().get(4).kill();
            voters.forEach(AgentProcess::kill);
            voters.forEach(AgentProcess::loseDisk);
            voters.subList(0, 2).forEach(AgentProcess::start);
            await().atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(new StateClient(voters.getFirst())
                                    .get("/raft/status")
                                    .json()
                                    .getString("message"))
                            .endsWith("may have one; missing: n-2."));

            voters.getLast().start();
            cluster.awaitRaft(cluster.agents().subList(0, 4));
        }
    }

    private static void assertRefusesAdditions(StateClient client, byte[] backup) {
        assertThat(List.of(
                        client.put("/kv/new", "{\"value\": 1}"),
                        client.post("/work", "{\"work_type\": \"t\"}"),
                        client.put("/jobs/j", "{\"node_id\": \"n-1\"}"),
                        client.post("/locks/l/acquire", "{\"owner\": \"a\"}"),
                        client.post("/locks/l/acquire", "{\"owner\": \"a\", \"wait_seconds\": 30}"),
                        client.post("/work-types/t/pause", ""),
                        client.put("/work-types/t/limit", "{\"limit\": 1}"),
                        client.upload("/raft/restore", backup)))
                .allSatisfy(answer -> assertThat(answer.expect(507).encode())
                        .contains("spec.storage", "stateVolume", "spec.ephemeralState", "\"retry\":\"never\""));
    }

    private static void configure(List<StateClient> clients, int generation, String storage) {
        String config = JsonObject.of("generation", generation, "keys", Map.of(STORAGE, storage))
                .encode();
        clients.forEach(client -> client.put("/config", config).expect(200));
    }
}
