package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.group.DamagedCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters, as processes, whose snapshots are damaged while they are down. */
class DamagedDiskIT {
    private static final String SNAPSHOT = "snapshot\\.\\d+_\\d+";
    private static final String HALF_A_MEGABYTE = "{\"value\": \"" + "x".repeat(500_000) + "\"}";

    @TempDir
    private Path root;

    private AgentCluster cluster;

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    void ifAllAreDamagedAtOnceEachKeepsItsFilesAndSaysWhy() throws IOException {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start();
        cluster.awaitRaft(cluster.agents());
        StateClient client = new StateClient(cluster.agent("n-0"));
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.put("/kv/kept", "{\"value\": 7}").status() == 200);
        // A voter that still has the start of its log needs no snapshot.
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    client.put("/kv/large", HALF_A_MEGABYTE).expect(200);
                    return files(root, "log_(inprogress_0|0-\\d+)").isEmpty();
                });
        cluster.agents().forEach(AgentProcess::kill);
        for (AgentProcess voter : cluster.agents()) {
            assertThat(flipSnapshots(voter)).isPositive();
        }
        List<Path> stored = files(root, SNAPSHOT + "|log_.*");

        cluster.start();

        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> assertThat(cluster.agents())
                        .allSatisfy(voter -> assertThat(
                                        voter.get("/raft/status").orElseThrow().encode())
                                .contains("is damaged")));
        await().during(DamagedCopy.PATIENCE.plusSeconds(2))
                .atMost(AgentCluster.PATIENCE)
                .until(() -> stored.stream().allMatch(Files::exists));

        cluster.agents().forEach(AgentProcess::kill);
        for (AgentProcess voter : cluster.agents()) {
            flipSnapshots(voter);
        }
        cluster.start();
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.get("/kv/kept").json().getInteger("value") == 7);
    }

    @Test
    @Tag("long")
    void aSingleOneIsGivenTheStateByTheOthersAndVotesAgain() throws IOException {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS);
        cluster.start();
        StateClient client = new StateClient(cluster.agent("n-0"));
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.put("/kv/one", "{\"value\": 1}").status() == 200);
        for (int i = 0; i < 80; i++) {
            client.put("/kv/one", HALF_A_MEGABYTE).expect(200);
        }
        AgentProcess voter = cluster.agent("n-2");
        StateClient itself = new StateClient(voter);
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> itself.get("/kv/one?consistency=stale").json().getInteger("version") == 81);
        voter.stop();
        assertThat(flipSnapshots(voter)).isPositive();

        voter.start();

        await().ignoreExceptions().atMost(AgentCluster.PATIENCE.multipliedBy(2)).until(() -> {
            StateClient.Answer answer = itself.get("/kv/one?consistency=stale");
            return answer.status() == 200
                    && answer.json().getInteger("version") == 81
                    && itself.get("/raft/status").json().getInteger("applied_index") != null;
        });
        assertThat(voter.output()).contains("is damaged");
        // It has the state before it is a voter again.
        cluster.awaitVoters(List.of("n-0", "n-1", "n-2"));
        // Its vote is needed now.
        cluster.agent("n-1").kill();
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.put("/kv/two", "{\"value\": 1}").status() == 200);
    }

    private static List<Path> files(Path directory, String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .toList();
        }
    }

    /** Flips one bit of each snapshot, so a second call repairs them. Returns how many there are. */
    private static int flipSnapshots(AgentProcess voter) throws IOException {
        List<Path> snapshots = files(voter.directory(), SNAPSHOT);
        for (Path snapshot : snapshots) {
            byte[] content = Files.readAllBytes(snapshot);
            content[content.length / 2] ^= 1;
            Files.write(snapshot, content);
        }
        return snapshots.size();
    }
}
