package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.durability.SyncCheck;
import io.ringrift.agent.durability.SystemCall;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A voter syncs each file and directory before it relies on it. TLS is off, so that the trace shows the messages. */
class PowerCutIT {
    private int keys;

    @Test
    void aVoterSyncsEverythingBeforeItReliesOnIt(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary)
            throws IOException {
        Path root = temporary.toRealPath();
        Path trace = root.resolve("trace");
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS)) {
            AgentProcess traced = cluster.agent("n-0").asImage(tracedCommand(trace));
            AgentProcess other = cluster.agent("n-1");
            AgentProcess spare = cluster.agent("n-2");
            cluster.start().awaitRaft(cluster.agents());
            lead(cluster, other);

            // Without the spare voter, every election and write needs the traced one.
            spare.kill();
            for (AgentProcess leader : List.of(traced, other)) {
                lead(cluster, leader);
                write(traced);
                purgeLog(traced);
                write(traced);
            }

            // It misses entries that the others purge, so it is sent a snapshot.
            traced.kill();
            spare.start();
            purgeLog(other, spare);
            traced.start();
            lead(cluster, other);
            spare.kill();
            write(traced);

            // The group is recovered from its disk.
            cluster.agents().forEach(AgentProcess::kill);
            other.loseDisk();
            spare.loseDisk();
            cluster.agents().forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_RECOVERY_GENERATION", "1")));
            cluster.start();
            send(traced, "PUT", "/kv/recovered", "{\"value\": 1}");
            traced.kill();

            SyncCheck check = new SyncCheck(trace, traced.directory(), traced.nodeId());
            assertThat(check.violations()).as("the violations in %s", trace).isEmpty();
            assertThat(check.applied()).containsExactly(SyncCheck.Rule.values());
        }
    }

    private static List<String> tracedCommand(Path trace) throws IOException {
        List<String> command = new ArrayList<>(SystemCall.tracer(trace));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ImageFlags.withoutCache());
        command.addAll(List.of("-XX:MaxRAM=256m", "-jar", AgentProcess.jar().toString()));
        return command;
    }

    private static void lead(AgentCluster cluster, AgentProcess leader) {
        send(leader, "POST", "/raft/transfer", "{\"to\": \"" + leader.nodeId() + "\"}");
        cluster.awaitLeader();
    }

    private void write(AgentProcess agent) {
        // The trace shows only the beginning of a write, so the voter must have no other entries to catch up with.
        send(agent, "PUT", "/kv/caught-up", "{\"value\": 1}");
        await().atMost(AgentCluster.PATIENCE)
                .until(() -> agent.code("PUT", "/kv/%s%03d".formatted(SyncCheck.KEY_PREFIX, keys++), "{\"value\": 1}")
                        == 200);
    }

    /** Fills a segment and takes two snapshots, because the log is kept from the older one on. */
    private static void purgeLog(AgentProcess... agents) {
        for (int i = 0; i < 12; i++) {
            send(agents[0], "PUT", "/kv/large", "{\"value\": \"" + "x".repeat(500_000) + "\"}");
        }
        for (int i = 0; i < 2; i++) {
            long version = send(agents[0], "PUT", "/kv/small", "{\"value\": 1}").getLong("version");
            for (AgentProcess agent : agents) {
                await().atMost(AgentCluster.PATIENCE)
                        .ignoreExceptions()
                        .until(() -> agent.get("/kv/small?consistency=stale")
                                        .orElseThrow()
                                        .getLong("version")
                                >= version);
                send(agent, "POST", "/raft/snapshot", "");
            }
        }
    }

    private static JsonObject send(AgentProcess agent, String method, String path, String body) {
        return await().pollDelay(Duration.ZERO)
                .atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> new StateClient(agent).send(method, path, body), answer -> answer.status() == 200)
                .json();
    }
}
