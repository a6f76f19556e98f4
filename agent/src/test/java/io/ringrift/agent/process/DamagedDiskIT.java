package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter of three, as a process, whose snapshots are all damaged while it is down. */
@Tag("long")
class DamagedDiskIT {
    private static final String HALF_A_MEGABYTE = "{\"value\": \"" + "x".repeat(500_000) + "\"}";

    @TempDir
    private Path root;

    private AgentCluster cluster;

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    void itIsGivenTheStateByTheOthersAndVotesAgain() throws IOException {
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
        assertThat(damage(voter)).isPositive();

        voter.start();

        await().ignoreExceptions().atMost(AgentCluster.PATIENCE.multipliedBy(2)).until(() -> {
            StateClient.Answer answer = itself.get("/kv/one?consistency=stale");
            return answer.status() == 200
                    && answer.json().getInteger("version") == 81
                    && itself.get("/raft/status").json().getInteger("applied_index") != null;
        });
        assertThat(voter.output()).contains("is damaged");
        // Its vote is needed now.
        cluster.agent("n-1").kill();
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.put("/kv/two", "{\"value\": 1}").status() == 200);
    }

    /** How many snapshots there were. */
    private static int damage(AgentProcess voter) throws IOException {
        List<Path> snapshots;
        try (Stream<Path> files = Files.walk(voter.directory())) {
            snapshots = files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .toList();
        }
        for (Path snapshot : snapshots) {
            byte[] content = Files.readAllBytes(snapshot);
            content[content.length / 2] ^= 1;
            Files.write(snapshot, content);
        }
        return snapshots.size();
    }
}
