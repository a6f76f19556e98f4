package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows RingRift's SWIM/Raft deployment guide: export its variables on each node, restart, and compare the status and
 * the log with what it shows. The variables of earlier stages stay set, as they do in a shell.
 */
@Tag("long")
class DeploymentGuideIT {
    private static final Map<String, String> STAGE_1 = Map.of(
            "RINGRIFT_SWIM_ENABLED", "true",
            "RINGRIFT_MEMBERSHIP_MODE", "hybrid",
            "RINGRIFT_RAFT_ENABLED", "false",
            "RINGRIFT_CONSENSUS_MODE", "bully");
    private static final Map<String, String> STAGE_2 = Map.of("RINGRIFT_MEMBERSHIP_MODE", "swim");
    private static final Map<String, String> STAGE_3 =
            Map.of("RINGRIFT_RAFT_ENABLED", "true", "RINGRIFT_CONSENSUS_MODE", "hybrid");
    private static final Map<String, String> STAGE_4 = Map.of(
            "RINGRIFT_SWIM_ENABLED", "true",
            "RINGRIFT_MEMBERSHIP_MODE", "swim",
            "RINGRIFT_RAFT_ENABLED", "true",
            "RINGRIFT_CONSENSUS_MODE", "raft");
    private static final Map<String, String> ROLLBACK = Map.of(
            "RINGRIFT_SWIM_ENABLED", "false",
            "RINGRIFT_MEMBERSHIP_MODE", "http",
            "RINGRIFT_RAFT_ENABLED", "false",
            "RINGRIFT_CONSENSUS_MODE", "bully");

    private AgentCluster cluster;
    private long epoch;

    @BeforeEach
    void create(@TempDir Path directory) {
        cluster = new AgentCluster(directory, 3, Map.of("RAFT_VOTERS", "n-0,n-1,n-2"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void stagesAndRollback() {
        deploy(STAGE_1, "bully");
        expectStatus("""
                {"membership_mode": "hybrid", "consensus_mode": "bully",
                 "swim": {"enabled": true, "available": true, "members": 3, "alive": 3, "suspected": 0},
                 "raft": {"enabled": false, "available": false},
                 "hybrid_status": {"swim_fallback_active": false, "raft_fallback_active": true}}""");
        expectLog("[Startup Validation] SWIM protocol available (membership_mode=hybrid)");
        eventually(() -> assertThat(agent(0).output()).contains("[SWIM] n-1 is now ALIVE", "[SWIM] n-2 is now ALIVE"));
        expectAvailable(true, false);

        deploy(STAGE_2, "bully");
        expectStatus("""
                {"membership_mode": "swim", "consensus_mode": "bully", "swim": {"available": true, "alive": 3},
                 "hybrid_status": {"swim_fallback_active": false}}""");
        expectLog("[Startup Validation] SWIM protocol available (membership_mode=swim)");
        eventually(() -> assertThat(agent(0).output()).contains("[SWIM] n-1 is now ALIVE"));
        agent(1).kill();
        eventually(() -> assertThat(agent(0).output()).contains("[SWIM] n-1 is now FAILED"));

        deploy(STAGE_3, "raft");
        expectRaft("hybrid");

        deploy(STAGE_4, "raft");
        expectRaft("raft");

        deploy(ROLLBACK, "bully");
        expectStatus("""
                {"membership_mode": "http", "consensus_mode": "bully",
                 "swim": {"enabled": false, "available": false}, "raft": {"enabled": false, "available": false}}""");
        expectLog("[Startup Validation] SWIM protocol off (membership_mode=http)");
        expectLog("[Startup Validation] Raft protocol off (consensus_mode=bully)");
        expectAvailable(false, false);
    }

    @Test
    void aSwimPortThatIsTaken() throws Exception {
        cluster.agents().forEach(agent -> agent.configure(STAGE_1));
        try (DatagramSocket taken = new DatagramSocket(agent(0).swimPort(), InetAddress.getLoopbackAddress())) {
            cluster.start().awaitLeader();

            eventually(() -> assertThat(agent(0).output())
                    .contains("Failed to bind to SWIM port " + taken.getLocalPort())
                    .contains("[Startup Validation] SWIM protocol not available (membership_mode=hybrid): UDP port")
                    .doesNotContain("SWIM protocol available"));
            assertThat(agent(0).get("/swim/status").orElseThrow().getBoolean("swim_available"))
                    .isFalse();
        }
        expectLog("[Startup Validation] SWIM protocol available (membership_mode=hybrid)");
    }

    /** Restarts the nodes one after the other, and waits for a leader that {@code source} elected under a higher epoch. */
    private void deploy(Map<String, String> variables, String source) {
        for (AgentProcess agent : cluster.agents()) {
            if (agent.alive()) {
                agent.stop();
            }
            agent.configure(variables).start();
            eventually(() -> assertThat(agent.get("/status")).isPresent());
        }
        eventually(() -> assertThat(cluster.awaitLeader().getString("source")).isEqualTo(source));
        long before = epoch;
        epoch = cluster.awaitLeader().getLong("epoch");
        assertThat(epoch).isGreaterThan(before);
    }

    private void expectRaft(String mode) {
        expectStatus("""
                {"membership_mode": "swim", "consensus_mode": "%s",
                 "swim": {"enabled": true, "available": true}, "raft": {"enabled": true, "available": true},
                 "hybrid_status": {"swim_fallback_active": false, "raft_fallback_active": false}}""".formatted(mode));
        expectLog("[Startup Validation] Raft protocol available (consensus_mode=" + mode + ")");
        eventually(() -> assertThat(
                        cluster.agent(cluster.awaitLeader().getString("leader")).output())
                .containsPattern("\\[Raft] Became leader for term \\d+"));
        expectAvailable(true, true);
        cluster.agents().forEach(agent -> assertThat(agent.output()).doesNotContain("protocol not available"));
    }

    private void expectAvailable(boolean swim, boolean raft) {
        onEachNode(agent -> {
            assertThat(agent.get("/swim/status").orElseThrow().getBoolean("swim_available"))
                    .isEqualTo(swim);
            assertThat(agent.get("/raft/status").orElseThrow().getBoolean("raft_available"))
                    .isEqualTo(raft);
        });
    }

    private void expectStatus(String expected) {
        onEachNode(agent -> assertContains(
                agent.get("/status").orElseThrow().getJsonObject("swim_raft"), new JsonObject(expected)));
    }

    private static void assertContains(JsonObject actual, JsonObject expected) {
        for (String key : expected.fieldNames()) {
            if (expected.getValue(key) instanceof JsonObject nested) {
                assertContains(actual.getJsonObject(key), nested);
            } else {
                assertThat(actual.getValue(key)).as("%s in %s", key, actual).isEqualTo(expected.getValue(key));
            }
        }
    }

    private void expectLog(String line) {
        onEachNode(agent -> assertThat(agent.output()).contains(line));
    }

    private void onEachNode(Consumer<AgentProcess> assertion) {
        eventually(() -> cluster.agents().forEach(assertion));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(AgentCluster.PATIENCE).ignoreExceptions().untilAsserted(assertion);
    }

    private AgentProcess agent(int index) {
        return cluster.agents().get(index);
    }
}
