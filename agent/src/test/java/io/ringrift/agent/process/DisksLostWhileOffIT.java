package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters lose their disks while Raft is off. Only the loss of something that was stored waits for a person. */
class DisksLostWhileOffIT {
    private static final String STATE_GROUP = "RINGRIFT_RAFT_STATE_GROUP";

    private final Map<String, String> keys = new HashMap<>();
    private AgentCluster cluster;
    private List<AgentProcess> agents;
    private long generation = 1;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start();
        agents = cluster.agents();
        cluster.awaitRaft(agents);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("long")
    void aGroupThatStoredNothingIsFoundedAgain() {
        long epoch = cluster.awaitLeader().getLong("epoch");
        loseDisks(2);
        configure(true, "bully");
        awaitGroupWithoutALoss(agents);

        configure(true, "raft");
        assertThat(takeToken()).isOne();
        assertThat(cluster.awaitLeader().getLong("epoch")).isGreaterThan(epoch);
    }

    @Test
    @Tag("long")
    @Tag("releases")
    void releasedAgentsOnTheNewDisksFoundItToo() {
        agents.subList(0, 2).forEach(agent -> agent.use(ReleasedVersion.agentJar()));
        loseDisks(2);
        configure(true, "raft");
        assertThat(takeToken()).isOne();
    }

    @Test
    @Tag("long")
    void theUnusedLogsOfFormerVotersDoNotPreventIt() {
        keys.put("RAFT_VOTERS", "n-0");
        configure(true, "raft");
        await().atMost(AgentCluster.PATIENCE)
                .until(() -> raft(agents.getFirst()).getJsonArray("voters").size() == 1);
        loseDisks(1);
        configure(true, "bully");
        awaitGroupWithoutALoss(agents.subList(0, 1));
    }

    @Test
    void aLogWithStateWaitsForAPersonAlthoughTheConfigurationNamesNone() {
        new StateClient(agents.getLast()).put("/kv/kept", "{\"value\":1}").expect(200);
        await().atMost(AgentCluster.PATIENCE).until(() -> raft(agents.getLast()).getBoolean("holds_state"));
        // A clean stop could leave a snapshot, which shows the state without the log.
        agents.getLast().kill();
        configure(false, "bully");
        agents.getLast().configure(keys).start();
        cluster.awaitLeader();
        loseDisks(2);
        configure(true, "bully");
        awaitLastingLoss();

        keys.put("RINGRIFT_RAFT_RECOVERY_GENERATION", "1");
        configure(true, "raft");
        cluster.awaitRaft(agents);
        new StateClient(agents.getFirst()).get("/kv/kept").expect(200);
    }

    @Test
    void anUnusedLogWaitsForAPersonIfTheConfigurationNamesAState() {
        keys.put(STATE_GROUP, raft(agents.getFirst()).getString("group"));
        loseDisks(2);
        configure(true, "bully");
        awaitLastingLoss();
    }

    @Test
    void tokensRiseInANewGroupAlthoughNoEpochIsSkipped() {
        long token = takeToken();
        keys.put(STATE_GROUP, raft(agents.getFirst()).getString("group"));
        loseDisks(3);
        configure(true, "raft");
        assertThat(takeToken()).isGreaterThan(token);
    }

    /** Switches Raft off, and replaces the first agents one by one. */
    private void loseDisks(int count) {
        configure(false, "bully");
        await().atMost(AgentCluster.PATIENCE)
                .until(() -> "bully".equals(cluster.awaitLeader().getString("source")));
        for (AgentProcess agent : agents.subList(0, count)) {
            agent.stop();
            agent.loseDisk();
            agent.configure(keys).start();
            cluster.awaitLeader();
        }
    }

    private void configure(boolean raft, String mode) {
        keys.put("RINGRIFT_RAFT_ENABLED", Boolean.toString(raft));
        keys.put("RINGRIFT_CONSENSUS_MODE", mode);
        String document =
                JsonObject.of("generation", ++generation, "keys", keys).encode();
        agents.stream()
                .filter(AgentProcess::alive)
                .forEach(
                        agent -> new StateClient(agent).put("/config", document).expect(200));
    }

    private void awaitGroupWithoutALoss(List<AgentProcess> voters) {
        await().atMost(AgentCluster.PATIENCE)
                .failFast("a loss is reported", () -> agents.stream().anyMatch(DisksLostWhileOffIT::reportsLoss))
                .until(() -> voters.stream().allMatch(voter -> raft(voter).getBoolean("raft_available")));
    }

    /** An unused log is set aside after 10 s. */
    private void awaitLastingLoss() {
        await().atMost(AgentCluster.PATIENCE)
                .during(Duration.ofSeconds(12))
                .until(() -> agents.stream().allMatch(DisksLostWhileOffIT::reportsLoss));
    }

    private long takeToken() {
        cluster.awaitRaft(agents);
        return new StateClient(agents.getFirst())
                .post("/locks/fence/acquire", "{\"owner\":\"a\",\"ttl_seconds\":60}")
                .expect(200)
                .getLong("token");
    }

    private static boolean reportsLoss(AgentProcess agent) {
        return raft(agent).getBoolean("data_lost");
    }

    private static JsonObject raft(AgentProcess agent) {
        return new StateClient(agent).get("/raft/status").expect(200);
    }
}
