package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters get each step of a rotation one after the other, as from three kubelets, and no write fails. */
@Tag("long")
class TokenRotationIT {
    private static final String OLD = "the-old-token-of-it";
    private static final String NEW = "the-new-token-of-it";

    @TempDir
    private Path root;

    @Test
    void everyAgentTakesEveryWriteAtEveryStep() throws IOException {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS)) {
            for (AgentProcess agent : cluster.agents()) {
                agent.configure(Map.of(
                        "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", write(agent, "token", OLD),
                        "RINGRIFT_TOKEN_RING_FILE", write(agent, "ring", "revision 1\n" + OLD)));
            }
            cluster.start().awaitRaft(cluster.agents());

            for (AgentProcess agent : cluster.agents()) {
                write(agent, "token", NEW);
                await().atMost(AgentCluster.PATIENCE).until(() -> ring(agent).getBoolean("lacks_credential"));
                assertWrites(cluster, OLD, 200);
            }
            deliver(cluster, 2, OLD + "\n" + NEW, OLD);
            deliver(cluster, 3, NEW + "\n" + OLD, OLD);
            assertThat(ring(cluster.agent("n-0")).getJsonArray("used")).containsExactly(1);
            deliver(cluster, 4, NEW, NEW);
        }
    }

    private static void deliver(AgentCluster cluster, long revision, String tokens, String sent) throws IOException {
        for (AgentProcess agent : cluster.agents()) {
            write(agent, "ring", "revision " + revision + "\n" + tokens);
            await().atMost(AgentCluster.PATIENCE).until(() -> ring(agent).getLong("revision") == revision);
            assertWrites(cluster, NEW, 200);
            assertWrites(cluster, "not-a-token-of-this-cluster", 401);
            assertWrites(cluster, sent, 200);
        }
    }

    private static void assertWrites(AgentCluster cluster, String token, int status) {
        cluster.agents()
                .forEach(agent -> assertThat(
                                agent.code("PUT", "/kv/a", "{\"value\": 1}", "Authorization", "Bearer " + token))
                        .as(agent.nodeId())
                        .isEqualTo(status));
    }

    private static JsonObject ring(AgentProcess agent) {
        return agent.get("/status").orElseThrow().getJsonObject("token_ring");
    }

    private static String write(AgentProcess agent, String name, String text) throws IOException {
        Path written = Files.writeString(agent.directory().resolve(name + ".new"), text);
        return Files.move(written, agent.directory().resolve(name), StandardCopyOption.ATOMIC_MOVE)
                .toString();
    }
}
