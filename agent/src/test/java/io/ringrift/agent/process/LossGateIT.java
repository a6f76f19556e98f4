package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After the loss of all disks, the empty state does not answer in place of the lost one. */
class LossGateIT {
    private static final String REQUIRED = "RINGRIFT_RAFT_STATE_REQUIRED";

    @Test
    void requestsFailUntilARestoreOrTheAcknowledgement(@TempDir Path root) {
        var environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0");
        try (AgentCluster cluster = new AgentCluster(root, 2, environment).start()) {
            cluster.awaitRaft(cluster.agents());
            List<StateClient> clients =
                    cluster.agents().stream().map(StateClient::new).toList();
            StateClient voter = clients.getFirst();
            configure(voter, 1, Map.of(REQUIRED, "1-0000000a"));
            assertRefuses(voter);
            configure(voter, 2, Map.of());
            voter.get("/kv/kept").expect(404);

            voter.put("/kv/kept", "{\"value\": 1}").expect(200);
            byte[] backup = voter.bytes("/raft/backup");

            loseAllDisks(cluster);
            voter.post("/members/n-1/cordon", "{}").expect(200);
            voter.get("/members/work").expect(200);
            clients.forEach(LossGateIT::assertRefuses);
            assertThat(voter.get("/status").json().getString("loss_problem")).contains("was lost");
            assertThat(voter.get("/raft/status").json().getBoolean("holds_state"))
                    .isFalse();

            clients.getLast().upload("/raft/restore", backup).expect(200);
            assertThat(voter.get("/kv/kept").expect(200).getInteger("value")).isEqualTo(1);
            assertThat(voter.get("/status").json().getString("loss_problem")).isNull();
        }
    }

    @Test
    void theRestoreJobDoesNotReplaceALostStateWithAnEmptyOne(@TempDir Path root) throws Exception {
        try (BackupJobs jobs = new BackupJobs(root, Map.of(REQUIRED, "1-0000000a"))) {
            jobs.start();
            assertThat(jobs.run(1, "restore")).contains("there is no backup", "acknowledge the loss");
            jobs.send("GET", "/kv/kept", "").expect(503);
        }
    }

    /** Nobody records the loss, as when the operator is down. The floor makes the new group raise its lock tokens. */
    private static void loseAllDisks(AgentCluster cluster) {
        String group =
                new StateClient(cluster.agent("n-0")).get("/raft/status").json().getString("group");
        cluster.agents().forEach(AgentProcess::kill);
        for (AgentProcess agent : cluster.agents()) {
            agent.loseDisk();
            agent.configure(Map.of(REQUIRED, group, "RINGRIFT_FENCE_FLOOR", "1"))
                    .start();
        }
        cluster.awaitRaft(cluster.agents());
        cluster.awaitLeader();
    }

    private static void configure(StateClient client, int generation, Map<String, String> keys) {
        client.put(
                        "/config",
                        JsonObject.of("generation", generation, "keys", keys).encode())
                .expect(200);
    }

    private static void assertRefuses(StateClient client) {
        assertThat(List.of(
                        client.get("/kv/kept"),
                        client.get("/kv/kept?consistency=stale"),
                        client.get("/kv"),
                        client.put("/kv/kept", "{\"value\": 2, \"if_version\": 0}"),
                        client.delete("/kv/kept"),
                        client.post("/work", "{\"work_type\": \"t\"}"),
                        client.post("/work/claim", "{\"node_id\": \"w\", \"wait_seconds\": 20}"),
                        client.get("/work/done"),
                        client.get("/work/done?wait_seconds=20"),
                        client.get("/work/done/output"),
                        client.get("/work/stats"),
                        client.get("/work-sweeps/s"),
                        client.get("/kv-changes"),
                        client.get("/work-ended"),
                        client.get("/jobs"),
                        client.get("/locks/l"),
                        client.post("/locks/l/acquire", "{\"owner\": \"a\", \"wait_seconds\": 20}"),
                        client.get("/raft/backup")))
                .allSatisfy(answer -> {
                    assertThat(answer.expect(503).getString("code")).isEqualTo("NOT_READY");
                    assertThat(answer.expect(503).getString("error"))
                            .contains("was lost", "Restore a backup", "acknowledge the loss")
                            .doesNotContain("try again");
                });
    }
}
