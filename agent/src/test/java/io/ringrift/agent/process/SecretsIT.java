package io.ringrift.agent.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent with default settings stores no token, and shows its state to no stranger. */
class SecretsIT {
    private static final String TOKEN = "q7Zk-3fHx0-Lw9_bTn2VcR8sYd5JmA1eUo6GiP4hXlN";
    private static final String LIMITED = "rrt_gpu_3f9a1c7e5b2d8046e1a7c93b5f0d28647a1e9c3b5d7f02846b1d9f3a5c7e0284";
    private static final String NODE = "gpu--1";

    @TempDir
    private static Path root;

    private static AgentCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(LIMITED.getBytes(UTF_8));
        cluster = new AgentCluster(
                root,
                1,
                Map.of(
                        "RINGRIFT_CONSENSUS_MODE",
                        "raft",
                        "RAFT_VOTERS",
                        "n-0",
                        "RINGRIFT_CLUSTER_AUTH_TOKEN",
                        TOKEN,
                        "RINGRIFT_LIMITED_TOKENS",
                        "gpu role=worker&sha256=" + HexFormat.of().formatHex(hash)));
        cluster.start();
        cluster.awaitRaft(cluster.agents());
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"member, " + TOKEN, "outside, " + LIMITED})
    void whatAJobReportsIsStoredWithoutItsToken(String id, String token) throws IOException {
        String printed = "TOKEN=" + token + "\n";
        JsonObject by = JsonObject.of("node_id", NODE, "attempt", 1);
        for (String ending : List.of("fail", "complete", "bulk", "postpone")) {
            post(TOKEN, "/work", JsonObject.of("work_id", id + ending, "work_type", id + ending, "max_attempts", 1));
            post(token, "/work/claim", JsonObject.of("node_id", NODE, "work_types", List.of(id + ending)));
            post(token, "/work/" + id + ending + "/start", by);
        }
        String work = "/work/" + id;
        for (int offset = 0; offset < printed.length(); offset += 5) {
            String part = printed.substring(offset, Math.min(offset + 5, printed.length()));
            post(token, work + "fail/output", by.copy().put("offset", offset).put("text", part));
        }
        post(token, work + "fail/heartbeat", by.copy().put("progress", printed));
        post(token, work + "fail/fail", by.copy().put("error", JsonObject.of("message", printed)));
        post(token, work + "complete/complete", by.copy().put("result", List.of(printed)));
        post(
                token,
                "/work-bulk/complete",
                JsonArray.of(by.copy().put("work_id", id + "bulk").put("result", printed)));
        post(
                token,
                work + "postpone/postpone",
                by.copy().put("after_seconds", 60).put("reason", printed));

        String secret = token.substring(token.length() - 16);
        for (String path : List.of("fail", "complete", "bulk")) {
            assertThat(get(work + path)).contains("TOKEN=" + "*".repeat(token.length()) + "\\n");
        }
        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> assertThat(get(work + "fail/output")).contains("TOKEN=", "*".repeat(36) + "\\n"));
        byte[] backup = new StateClient(cluster.agent("n-0")).bytes("/raft/backup");
        try (var unpacked = new GZIPInputStream(new ByteArrayInputStream(backup))) {
            assertThat(new String(unpacked.readAllBytes(), ISO_8859_1))
                    .contains("TOKEN=*")
                    .doesNotContain(secret);
        }
        post(TOKEN, work + "postpone/cancel", "");
    }

    @Test
    void theOpenRoutesShowNoContentOfTheState() {
        send(TOKEN, "PUT", "/kv/private-key", JsonObject.of("value", "private-value"));
        post(
                TOKEN,
                "/work",
                JsonObject.of("work_id", "private-id", "work_type", "t", "config", Map.of("private-name", 1)));
        assertThat(get("/kv/private-key") + get("/work/private-id")).contains("private-value", "private-name");

        assertThat(get("/status")).contains("\"protect_reads\":true");
        for (String path : List.of("/status", "/members", "/leader", "/peers", "/raft/status", "/metrics")) {
            assertThat(get(path)).doesNotContain("private-");
        }
    }

    @Test
    void otherUsersCannotEnterTheDataDirectory() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("n-0/data"))))
                .isEqualTo("rwx------");
    }

    private static String get(String path) {
        return new String(new StateClient(cluster.agent("n-0")).bytes(path), UTF_8);
    }

    private static void post(String token, String path, Object body) {
        send(token, "POST", path, body);
    }

    private static void send(String token, String method, String path, Object body) {
        StateClient.Answer answer = new StateClient(cluster.agent("n-0"))
                .send(method, path, body.toString(), "Authorization", "Bearer " + token);
        assertThat(answer.status()).as(answer.text()).isBetween(200, 201);
    }
}
