package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.Directories;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Epochs and lock tokens rise although disks have forgotten them. The test numbers configurations as the operator does. */
class RestoredVolumesIT {
    private static final String MODE = "RINGRIFT_CONSENSUS_MODE";

    private AgentCluster cluster;
    private List<AgentProcess> agents;
    private long generation = 1;
    private long epoch;
    private long token;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start();
        agents = cluster.agents();
        awaitHigherEpoch();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void bothRiseWithAVoterMissingAndAgainForAFenceFloor() throws IOException {
        grantLocksAndRestore();
        start(agents.subList(0, 2), "raft");
        takeHigherToken();

        long floor = 3_000_000_000_000_000L;
        configure("RINGRIFT_FENCE_FLOOR", Long.toString(floor));
        epoch = floor;
        token = floor;
        awaitHigherEpoch();
        takeHigherToken();
    }

    @Tag("long")
    @Test
    void tokensRiseIfTheCopiesReturnWhileBullyLeads() throws IOException {
        grantLocksAndRestore();
        agents.forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_ENABLED", "false")));
        start(agents, "bully");
        configure(MODE, "hybrid");
        cluster.awaitRaft(agents);
        awaitHigherEpoch();
        takeHigherToken();
    }

    @Tag("long")
    @Test
    void bothRiseIfALaggingLogIsRecovered() throws IOException {
        grantLocksAndRestore();
        agents.subList(1, 3).forEach(AgentProcess::loseDisk);
        agents.forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_RECOVERY_GENERATION", "1")));
        start(agents, "raft");
        takeHigherToken();
    }

    @Tag("long")
    @Test
    void aVoterThatStoresNoPromiseLetsTheOnlyOtherOneLead() throws IOException {
        AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
        AgentProcess broken = agents.get((agents.indexOf(leader) + 1) % 3);
        AgentProcess other = agents.get((agents.indexOf(leader) + 2) % 3);
        takeHigherToken();
        Path promise = broken.directory().resolve("data/promise.json");
        await().atMost(AgentCluster.PATIENCE)
                .until(() -> Files.readString(promise).contains("raft"));
        Files.delete(promise);
        Files.createDirectories(promise.resolve("in-the-way"));
        // The broken voter gets the longest log, so Raft must elect it.
        other.kill();
        assertThat(leader.code("PUT", "/kv/later", "{\"value\":1}")).isEqualTo(200);
        leader.kill();
        other.start();

        long before = epoch;
        awaitHigherEpoch();
        assertThat(cluster.awaitLeader().getString("leader")).isEqualTo(other.nodeId());
        assertThat(epoch).isLessThan(before + 100);
    }

    private void grantLocksAndRestore() throws IOException {
        for (AgentProcess agent : agents) {
            agent.signal("STOP");
            Directories.copy(
                    agent.directory().resolve("data"), agent.directory().resolve("copy"));
            agent.signal("CONT");
        }
        takeHigherToken();
        assertThat(token).isOne();
        cluster.agent(cluster.awaitLeader().getString("leader")).stop();
        awaitHigherEpoch();
        takeHigherToken();
        assertThat(token).as("an ordinary change of leader skips nothing").isEqualTo(2);
        for (AgentProcess agent : agents) {
            agent.kill();
            agent.loseDisk();
            Directories.copy(
                    agent.directory().resolve("copy"), agent.directory().resolve("data"));
        }
    }

    private void start(List<AgentProcess> some, String mode) {
        Map<String, String> keys = Map.of("RINGRIFT_CONFIG_GENERATION", Long.toString(++generation), MODE, mode);
        some.forEach(agent -> agent.configure(keys).start());
        awaitHigherEpoch();
    }

    private void configure(String key, String value) {
        JsonObject keys = JsonObject.of(key, value, "RINGRIFT_RAFT_ENABLED", "true");
        String document =
                JsonObject.of("generation", ++generation, "keys", keys).encode();
        agents.stream()
                .filter(AgentProcess::alive)
                .forEach(
                        agent -> new StateClient(agent).put("/config", document).expect(200));
    }

    private void awaitHigherEpoch() {
        epoch = await().atMost(AgentCluster.PATIENCE)
                .until(() -> cluster.awaitLeader().getLong("epoch"), next -> next > epoch);
    }

    private void takeHigherToken() {
        long next = new StateClient(cluster.agent(cluster.awaitLeader().getString("leader")))
                .post("/locks/after-" + token + "/acquire", "{\"owner\":\"a\",\"ttl_seconds\":60}")
                .expect(200)
                .getLong("token");
        assertThat(next).isGreaterThan(token);
        token = next;
    }
}
