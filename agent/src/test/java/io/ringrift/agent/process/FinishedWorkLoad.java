package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs jobs whose results follow from their ids, and checks what is read, over plain HTTP. */
public final class FinishedWorkLoad {
    private static final int BATCH_BYTES = 900_000;

    private FinishedWorkLoad() {}

    /** It does not compress well, like real results. */
    public static String result(String id, int bytes) {
        byte[] random = new byte[bytes * 3 / 4];
        new Random(id.hashCode()).nextBytes(random);
        return Base64.getEncoder().encodeToString(random);
    }

    /** Adds and completes the items {@code TYPE-from} up to, and without, {@code TYPE-to}. */
    static void run(AgentProcess agent, String type, int from, int to, int bytes) {
        for (int first = from; first < to; first += 500) {
            JsonArray items = new JsonArray();
            IntStream.range(first, Math.min(to, first + 500))
                    .forEach(i -> items.add(
                            new JsonObject().put("work_id", type + "-" + i).put("work_type", type)));
            send(agent, "POST", "/work?if_exists=skip", items.encode());
            work(agent, type, bytes);
        }
    }

    /** Completes items until none can be claimed. Returns their number. */
    static int work(AgentProcess agent, String type, int bytes) {
        String claim = new JsonObject()
                .put("node_id", agent.nodeId())
                .put("work_types", List.of(type))
                .put("max", Math.clamp(BATCH_BYTES / (bytes + 100), 1, 32))
                .encode();
        for (int done = 0; ; ) {
            JsonArray reports = new JsonArray();
            for (Object claimed : send(
                            agent,
                            "POST",
                            "/work/claim",
                            claim,
                            "Idempotency-Key",
                            UUID.randomUUID().toString())
                    .getJsonArray("items")) {
                JsonObject item = (JsonObject) claimed;
                reports.add(new JsonObject()
                        .put("work_id", item.getString("work_id"))
                        .put("node_id", agent.nodeId())
                        .put("attempt", item.getInteger("attempt"))
                        .put("result", result(item.getString("work_id"), bytes)));
            }
            if (reports.isEmpty()) {
                return done;
            }
            send(agent, "POST", "/work-bulk/complete", reports.encode());
            done += reports.size();
        }
    }

    /** Reads every item of the type from this agent's own copy. */
    static void assertKept(AgentProcess agent, String type, int count, int bytes) {
        await().atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(() -> agent.get("/raft/status")
                                .orElseThrow()
                                .getString("role")
                                .matches("leader|follower")
                        && finished(agent).getLong("items") >= count
                        && agent.get("/work/stats?consistency=stale&type=" + type)
                                        .orElseThrow()
                                        .getLong("completed")
                                == count);
        int read = 0;
        for (String after = ""; after != null; ) {
            JsonObject page = send(
                    agent,
                    "GET",
                    "/work?consistency=stale&status=completed&limit=1000&prefix=" + type + "-"
                            + (after.isEmpty() ? "" : "&after=" + after),
                    "");
            for (Object element : page.getJsonArray("items")) {
                JsonObject item = (JsonObject) element;
                assertThat(item.getString("result")).isEqualTo(result(item.getString("work_id"), bytes));
                read++;
            }
            after = page.getString("next");
        }
        assertThat(read).isEqualTo(count);
    }

    static JsonObject finished(AgentProcess agent) {
        return agent.get("/status")
                .orElseThrow()
                .getJsonObject("replicated_state")
                .getJsonObject("finished");
    }

    /** Repeats the request while the leader changes. */
    static JsonObject send(AgentProcess agent, String method, String path, String body, String... headers) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> new StateClient(agent).send(method, path, body, headers), answer -> answer.status() < 300)
                .json();
    }

    /** The agent's files of finished work, oldest first. */
    public static List<Path> files(AgentProcess agent) throws IOException {
        try (Stream<Path> all = Files.walk(agent.directory())) {
            return all.filter(file -> file.getFileName().toString().matches("finished-\\d+\\.zip"))
                    .sorted()
                    .toList();
        }
    }

    /** The message of the agent's own fault of damaged results. */
    static Optional<String> damage(AgentProcess agent) {
        return agent.get("/status").orElseThrow().getJsonArray("faults", new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .filter(fault -> fault.getString("kind").equals("damaged-results")
                        && fault.getString("member").equals(agent.nodeId()))
                .map(fault -> fault.getString("message"))
                .findFirst();
    }

    static String awaitDamage(AgentProcess agent) {
        return await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> damage(agent), Optional::isPresent)
                .orElseThrow();
    }

    static void awaitWhole(AgentProcess agent) {
        await().atMost(AgentCluster.PATIENCE).until(() -> damage(agent).isEmpty());
    }

    /** The content of a file of finished work with one bit changed, which a row's checksum covers. */
    public static byte[] withChangedRow(byte[] file) {
        byte[] changed = file.clone();
        // The first row begins behind a header of about 35 bytes.
        changed[64] ^= 1;
        return changed;
    }
}
