package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The founding, votes, removals and snapshots, between this version and the last release. */
@Tag("releases")
class MixedVotersIT {
    private static final String KEY = "/kv/kept";

    @TempDir
    private Path root;

    private int generation;

    /** n-0 chooses the founders. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"n-0", "n-1"})
    void aReleasedLeaderRemovesTheOthersAndAddsThemAgain(String released) {
        try (AgentCluster cluster = start(released)) {
            awaitOneGroup(cluster);
            StateClient leader = new StateClient(cluster.agent(released));
            changeVoters(cluster, released);
            assertThat(cluster.agent("n-2").output()).doesNotContain("stopped unexpectedly");
            leader.put(KEY, "{\"value\":2}").expect(200);
            leader.post("/raft/snapshot", "").expect(200);

            changeVoters(cluster, "n-0", "n-1", "n-2");
            cluster.agent(released).kill();

            assertValue(cluster, 2);
        }
    }

    @Test
    @Tag("long")
    void aReleasedCandidateCountsTheVoteOfAFounderWithoutEntries() throws IOException {
        try (AgentCluster cluster = start("n-0")) {
            awaitOneGroup(cluster);
            AgentProcess empty = cluster.agent("n-2");
            empty.kill();
            cluster.awaitLeader();
            new StateClient(cluster.agent("n-0")).put(KEY, "{\"value\":2}").expect(200);
            cluster.agent("n-1").kill();
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> !status(cluster.agent("n-0")).getBoolean("raft_available"));
            empty.loseEntries();

            empty.start();

            assertValue(cluster, 2);
        }
    }

    private AgentCluster start(String released) {
        AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS);
        cluster.agent(released).use(ReleasedVersion.agentJar());
        return cluster.start();
    }

    private static void awaitOneGroup(AgentCluster cluster) {
        cluster.awaitVoters(List.of("n-0", "n-1", "n-2"));
        assertThat(cluster.agents().stream()
                        .map(agent -> status(agent).getString("group"))
                        .distinct())
                .singleElement()
                .isNotNull();
    }

    private void changeVoters(AgentCluster cluster, String... voters) {
        JsonObject keys = JsonObject.of("RAFT_VOTERS", String.join(",", voters));
        String change = JsonObject.of("generation", ++generation, "keys", keys).encode();
        cluster.agents()
                .forEach(agent -> new StateClient(agent).put("/config", change).expect(200));
        cluster.awaitVoters(List.of(voters));
    }

    private static void assertValue(AgentCluster cluster, int value) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> cluster.agent("n-2").get(KEY).orElseThrow().getInteger("value") == value);
    }

    private static JsonObject status(AgentProcess agent) {
        return new StateClient(agent).get("/raft/status").expect(200);
    }
}
