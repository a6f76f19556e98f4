package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters that all start again: under a mistyped cluster name, under the right one, and with new disks. */
class LostStateIT {
    private static final String KEY = "/kv/kept";
    private static final String VALUE = "{\"value\":1}";
    private static final String SINCE = "2026-01-02T03:04:05Z";

    @TempDir
    private Path root;

    private final Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
    private String group;

    @Test
    void stateIsNeitherTakenByAnotherClusterNorLostWithoutAWord() {
        with(cluster -> {
            cluster.awaitRaft(cluster.agents());
            AgentProcess agent = cluster.agents().getFirst();
            assertThat(raft(agent).getBoolean("holds_state")).isFalse();
            assertThat(agent.code("PUT", KEY, VALUE)).isEqualTo(200);
            await().atMost(AgentCluster.PATIENCE).until(() -> raft(agent).getBoolean("holds_state"));
            group = raft(agent).getString("group");
            await().atMost(AgentCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(agent.output()).containsOnlyOnce("Group " + group + " holds replicated state"));
        });

        environment.put("RINGRIFT_CLUSTER_NAME", "processse");
        with(cluster -> cluster.agents()
                .forEach(agent -> await().atMost(AgentCluster.PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(raft(agent).getString("message"))
                                .contains("this disk holds the state of cluster processes"))));

        environment.remove("RINGRIFT_CLUSTER_NAME");
        environment.put("RINGRIFT_RAFT_STATE_GROUP", group);
        with(cluster -> {
            cluster.awaitRaft(cluster.agents());
            AgentProcess agent = cluster.agents().getFirst();
            assertThat(agent.get(KEY).orElseThrow().getInteger("value")).isEqualTo(1);
            assertThat(raft(agent).getJsonObject("lost_state")).isNull();
        });

        erase(root);
        with(this::sayBeforeTheFirstWrite);
    }

    /** As pods without volumes do whose work ends at different times: the last one tells the first that return of its group. */
    @Test
    void whereTheDisksGoOneAfterTheOtherTheyGoOnToo() {
        with(cluster -> {
            cluster.awaitRaft(cluster.agents());
            List<AgentProcess> first = cluster.agents().subList(0, 2);
            AgentProcess last = cluster.agents().getLast();
            first.forEach(AgentProcess::kill);
            // A leader would copy its log to those that return, and then one disk with the log would remain.
            await().atMost(AgentCluster.PATIENCE).until(() -> !leads(last));
            first.forEach(this::startAnew);
            first.forEach(LostStateIT::awaitDataLost);
            last.kill();
            startAnew(last);
            cluster.awaitRaft(cluster.agents());
            assertThat(cluster.agents().getFirst().code("PUT", KEY, VALUE)).isEqualTo(200);
            assertThat(cluster.agents())
                    .extracting(agent -> raft(agent).getString("group"))
                    .containsOnly(raft(last).getString("group"));
        });
    }

    @Test
    void aLeaderWhoseFollowersReturnAtOnceWithoutDisksReportsTheLossAndRecovers() {
        with(cluster -> {
            cluster.awaitRaft(cluster.agents());
            AgentProcess leader = cluster.agents().stream()
                    .filter(LostStateIT::leads)
                    .findFirst()
                    .orElseThrow();
            assertThat(leader.code("PUT", KEY, VALUE)).isEqualTo(200);
            List<AgentProcess> followers = cluster.agents().stream()
                    .filter(agent -> !agent.equals(leader))
                    .toList();

            followers.forEach(AgentProcess::kill);
            followers.forEach(this::startAnew);
            cluster.agents().forEach(LostStateIT::awaitDataLost);

            configure(cluster, "RINGRIFT_RAFT_RECOVERY_GENERATION", "1");
            assertThat(followers.getFirst().get(KEY).orElseThrow().getInteger("value"))
                    .isEqualTo(1);
        });
    }

    private static void awaitDataLost(AgentProcess agent) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> raft(agent).getBoolean("data_lost"));
    }

    private static boolean leads(AgentProcess agent) {
        return "leader".equalsIgnoreCase(raft(agent).getString("role"));
    }

    private static void configure(AgentCluster cluster, String key, String value) {
        String config = new JsonObject()
                .put("generation", 1)
                .put("keys", JsonObject.of(key, value))
                .encode();
        cluster.agents()
                .forEach(voter ->
                        assertThat(voter.code("PUT", "/config", config)).isEqualTo(200));
        cluster.awaitRaft(cluster.agents());
    }

    private void startAnew(AgentProcess agent) {
        erase(agent.directory().resolve("data"));
        agent.start();
    }

    private void sayBeforeTheFirstWrite(AgentCluster cluster) {
        AgentProcess agent = cluster.agents().getFirst();
        JsonObject lost = new JsonObject().put("group", group).putNull("since");
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(raft(agent).getJsonObject("lost_state")).isEqualTo(lost));
        assertThat(agent.code("PUT", KEY, VALUE)).isEqualTo(503);
        assertThat(agent.text("/metrics").orElseThrow()).contains("ringrift_raft_data_lost 1");

        configure(cluster, "RINGRIFT_RAFT_STATE_LOST", group + "@" + SINCE);
        assertThat(agent.code("PUT", KEY, VALUE)).isEqualTo(200);
        assertThat(raft(agent).getJsonObject("lost_state")).isEqualTo(lost.put("since", SINCE));
        assertThat(raft(agent).getString("group")).isNotEqualTo(group);
    }

    private void with(Consumer<AgentCluster> steps) {
        try (AgentCluster cluster = new AgentCluster(root, 3, environment)) {
            cluster.start();
            steps.accept(cluster);
        }
    }

    private static JsonObject raft(AgentProcess agent) {
        return agent.get("/raft/status").orElseThrow();
    }

    private static void erase(Path directory) {
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder())
                    .filter(path -> !path.equals(directory))
                    .toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
