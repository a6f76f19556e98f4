package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ratis stores a group's founders and voters. This version and the last release open each other's, on other ports. */
@Tag("releases")
class StoredVotersIT {
    private static final String KEY = "/kv/kept";

    enum Version {
        RELEASED,
        CURRENT;

        Path jar() {
            return this == RELEASED ? ReleasedVersion.agentJar() : AgentProcess.jar();
        }
    }

    @TempDir
    private Path root;

    private final Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
    private AgentCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theDataOfTheLastReleaseOpensAfterAChangeOfVotersAndARecovery() {
        changeVotersAndRecover(Version.RELEASED, Version.CURRENT);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"CURRENT, RELEASED", "CURRENT, CURRENT"})
    void soDoesTheDataOfThisVersion(Version writer, Version reader) {
        changeVotersAndRecover(writer, reader);
    }

    @Test
    @Tag("long")
    void aFounderWithoutEntriesRestartsWithEitherVersion() throws IOException {
        open(Version.CURRENT, 3).start().awaitVoters(voters());
        write(1);
        cluster.agents().forEach(AgentProcess::kill);
        AgentProcess founder = cluster.agent("n-2");
        founder.loseEntries();
        founder.start();
        await().atMost(AgentCluster.PATIENCE).ignoreExceptions().until(() -> hasStoredFounders(founder));

        for (Version version : List.of(Version.CURRENT, Version.RELEASED)) {
            open(version, 3).agent("n-2").start();
            awaitRole("n-2", "follower", "candidate");
        }
        // Without n-1, nobody leads unless this founder votes.
        cluster.agent("n-0").start();
        awaitValue(1);
        assertThat(hasStoredFounders(founder)).isTrue();

        open(Version.CURRENT, 3).start().awaitVoters(voters());
        awaitValue(1);
    }

    private void changeVotersAndRecover(Version writer, Version reader) {
        open(writer, 4).start().awaitVoters(voters());
        environment.put("RAFT_VOTERS", "n-1,n-2,n-3");
        JsonObject keys = JsonObject.of("RAFT_VOTERS", environment.get("RAFT_VOTERS"));
        String change = JsonObject.of("generation", 1, "keys", keys).encode();
        cluster.agents()
                .forEach(agent -> new StateClient(agent).put("/config", change).expect(200));
        cluster.awaitVoters(voters());
        write(1);

        open(reader, 4).start().awaitVoters(voters());
        awaitValue(1);

        environment.put("RINGRIFT_RAFT_RECOVERY_GENERATION", "1");
        open(writer, 4);
        Stream.of("n-1", "n-2").map(cluster::agent).forEach(AgentProcess::loseDisk);
        cluster.start().awaitVoters(voters());
        awaitValue(1);
        write(2);

        open(reader, 4).start().awaitVoters(voters());
        awaitValue(2);
    }

    /** Kills the running agents, and prepares others on the same disks. */
    private AgentCluster open(Version version, int size) {
        if (cluster != null) {
            cluster.agents().stream().filter(AgentProcess::alive).forEach(AgentProcess::kill);
        }
        cluster = new AgentCluster(root, size, environment);
        cluster.agents().forEach(agent -> agent.use(version.jar()));
        return cluster;
    }

    private List<String> voters() {
        return List.of(environment.get("RAFT_VOTERS").split(","));
    }

    private void write(int value) {
        new StateClient(cluster.agent("n-2"))
                .put(KEY, JsonObject.of("value", value).encode())
                .expect(200);
        awaitValue(value);
    }

    /** Each running voter must have it in its own copy. */
    private void awaitValue(int value) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(voters().stream().map(cluster::agent).filter(AgentProcess::alive))
                                .extracting(voter -> voter.get(KEY + "?consistency=stale")
                                        .orElseThrow()
                                        .getInteger("value"))
                                .containsOnly(value));
    }

    private void awaitRole(String nodeId, String... roles) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.agent(nodeId)
                                .get("/raft/status")
                                .orElseThrow()
                                .getString("role"))
                        .isIn((Object[]) roles));
    }

    private static boolean hasStoredFounders(AgentProcess agent) throws IOException {
        try (Stream<Path> files = Files.walk(agent.directory())) {
            return files.anyMatch(file -> file.endsWith("raft-meta.bootstrap"));
        }
    }
}
