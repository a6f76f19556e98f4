package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Today's agent opens the data directories and backups of released agents. Never write an archive again to get it green. */
class FrozenDirectoriesIT {
    private static final String RELEASE = "ringrift.released.name";

    /** These depend on the leader, the time and where items are stored. A new leader renews every lease. */
    private static final Set<String> COMPUTED =
            Set.of("pending_reason", "pending_message", "expires_in_seconds", "times_out_at", "bytes", "pinned_bytes");

    /** A restore raises the counters. */
    private static final Set<String> CHANGED_BY_A_RESTORE = Set.of("version", "token");

    @TempDir
    private Path root;

    static List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(FrozenDirectory.ARCHIVES)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void theDirectoryAndTheBackupOpenWhole(Path archive) throws IOException {
        FrozenDirectory frozen = FrozenDirectory.read(archive);
        try (AgentCluster cluster = FrozenDirectory.cluster(root)) {
            AgentProcess agent = cluster.agent("n-0");
            frozen.unpackFor(agent);

            StateClient client = open(cluster, frozen);

            client.put("/kv/later", "{\"value\": 1}").expect(200);
            client.delete("/work/log-completed").expect(200);
            client.upload("/raft/restore", frozen.backup()).expect(200);
            assertContent(client, frozen, CHANGED_BY_A_RESTORE);
        }
    }

    /** This reaches the entries that a snapshot covers, such as the one that raises the lock tokens. */
    @ParameterizedTest
    @MethodSource("archives")
    void theLogAloneGivesTheSameContent(Path archive) throws IOException {
        FrozenDirectory frozen = FrozenDirectory.read(archive);
        try (AgentCluster cluster = FrozenDirectory.cluster(root)) {
            frozen.unpackFor(cluster.agent("n-0"));
            try (Stream<Path> files = Files.walk(root)) {
                List<Path> snapshots = files.filter(
                                file -> file.getFileName().toString().startsWith("snapshot."))
                        .toList();
                assertThat(snapshots).isNotEmpty();
                for (Path snapshot : snapshots) {
                    Files.delete(snapshot);
                }
            }

            open(cluster, frozen);
        }
    }

    /** Without Raft, only the promise remembers the epoch. The second one is padded. */
    @ParameterizedTest
    @ValueSource(strings = {"9ae52a2.zip", "6405712.zip"})
    void bullyContinuesAboveThePromise(String archive) throws IOException {
        FrozenDirectory frozen = FrozenDirectory.read(FrozenDirectory.ARCHIVES.resolve(archive));
        try (AgentCluster cluster = new AgentCluster(root, 1, Map.of())) {
            frozen.unpackFor(cluster.agent("n-0"));

            assertThat(cluster.start().awaitLeader().getLong("epoch")).isGreaterThan(frozen.epoch());
        }
    }

    /** {@code hack/released freeze} runs this. */
    @Test
    @Tag("manual")
    @EnabledIfSystemProperty(named = RELEASE, matches = ".+")
    void theLastReleaseIsFrozen() throws IOException {
        Path archive = FrozenDirectory.ARCHIVES.resolve(System.getProperty(RELEASE) + ".zip");
        FrozenDirectory.write(ReleasedVersion.agentJar(), root, archive);
    }

    private static StateClient open(AgentCluster cluster, FrozenDirectory frozen) {
        cluster.start().awaitRaft(cluster.agents());
        StateClient client = new StateClient(cluster.agent("n-0"));
        await().atMost(AgentCluster.PATIENCE).until(() -> client.get("/kv").status() == 200);
        assertContent(client, frozen, Set.of());
        assertThat(cluster.awaitLeader().getLong("epoch")).isGreaterThan(frozen.epoch());
        return client;
    }

    /** Today's answers may have more fields. */
    private static void assertContent(StateClient client, FrozenDirectory frozen, Set<String> ignored) {
        Map<String, Object> then = new HashMap<>();
        Map<String, Object> now = new HashMap<>();
        for (String path : frozen.answers().fieldNames()) {
            flatten(path + " ", frozen.answers().getValue(path), then);
            flatten(path + " ", client.get(path).expect(200), now);
        }
        then.keySet()
                .removeIf(key -> Stream.concat(COMPUTED.stream(), ignored.stream())
                        .anyMatch(field -> key.endsWith("." + field)));
        migrateDefaultHolds(then);
        assertThat(then)
                .isNotEmpty()
                .allSatisfy((key, value) -> assertThat(now.get(key)).as(key).isEqualTo(value));
    }

    /** The mark of a default hold is gone, and a single item that ends from now on is not held. */
    private static void migrateDefaultHolds(Map<String, Object> leaves) {
        String flag = "held_until_read";
        for (String key : List.copyOf(leaves.keySet())) {
            if (key.endsWith(flag)) {
                String item = key.substring(0, key.length() - flag.length());
                leaves.remove(key);
                if (leaves.get(item + "sweep") == null && "pending".equals(leaves.get(item + "status"))) {
                    leaves.remove(item + "hold_seconds");
                }
            }
        }
    }

    private static void flatten(String key, Object value, Map<String, Object> leaves) {
        switch (value) {
            case JsonObject object ->
                object.fieldNames().forEach(name -> flatten(key + "." + name, object.getValue(name), leaves));
            case JsonArray array -> {
                leaves.put(key + ".length", array.size());
                for (int i = 0; i < array.size(); i++) {
                    flatten(key + "[" + i + "]", array.getValue(i), leaves);
                }
            }
            case null, default -> leaves.put(key, value);
        }
    }
}
