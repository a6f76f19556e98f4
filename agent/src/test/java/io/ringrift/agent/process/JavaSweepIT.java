package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.client.ApiException;
import io.ringrift.client.NewWork;
import io.ringrift.client.RingRift;
import io.ringrift.client.Sweep;
import io.ringrift.client.SweepStatus;
import io.ringrift.client.WorkItem;
import io.ringrift.client.WorkQueue;
import io.ringrift.client.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's sweeps against an agent as a process. */
@Timeout(180)
@SuppressWarnings("UnnecessaryMethodReference") // The reference hides that the source is a collection.
class JavaSweepIT {
    private static final Logger LOG = Logger.getLogger("io.ringrift.client");

    @TempDir
    private static Path root;

    private static AgentCluster cluster;
    private static RingRift client;
    private static WorkQueue queue;

    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final List<String> ran = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        cluster = oneVoter(root, 1).start();
        cluster.awaitRaft(cluster.agents());
        client = client(cluster.agent("n-0"));
        queue = client.work();
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    @BeforeEach
    void recordLog() {
        LOG.setFilter(line -> logged.add(line.getMessage()));
    }

    @AfterEach
    void stopRecording() {
        LOG.setFilter(null);
    }

    private static AgentCluster oneVoter(Path directory, int size) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0");
        // A full state needs the image's heap, which is larger than that of other tests.
        environment.put("_JAVA_OPTIONS", "-Xmx128m");
        // Without a volume, finished work has only 24 MiB of room.
        environment.put("RINGRIFT_STATE_STORAGE", "ephemeral");
        return new AgentCluster(directory, size, environment);
    }

    private static RingRift client(AgentProcess agent) {
        return RingRift.builder()
                .url("http://127.0.0.1:" + agent.port())
                .nodeId(agent.nodeId())
                .build();
    }

    /** Returns the config's number, padded to the config's length. */
    private Worker echo(RingRift at, String type) {
        return at.worker()
                .on(type, work -> {
                    ran.add(work.id());
                    return work.config().path("n").asText()
                            + " ".repeat(work.config().path("pad").asInt());
                })
                .start();
    }

    private static List<Map<String, Integer>> configs(int count, int pad) {
        return new ArrayList<>(IntStream.rangeClosed(1, count)
                .mapToObj(n -> Map.of("n", n, "pad", pad))
                .toList());
    }

    private static <T> Iterable<T> lazy(List<T> configs) {
        return configs::iterator;
    }

    private static SweepStatus status(String name) {
        return queue.sweepStatus(name).orElseThrow();
    }

    private void awaitLog(String text) {
        await().atMost(AgentCluster.PATIENCE).until(() -> logged.stream().anyMatch(line -> line.contains(text)));
    }

    private static void assertRefused(Sweep sweep, Iterable<?> configs, String difference) {
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> sweep.map(configs).forEach(result -> {}))
                .matches(refused -> refused.is("ALREADY_EXISTS"))
                .withMessageContainingAll(difference, "--sweep");
    }

    @Test
    void onlyASweepWithALateReaderWaitsAndUnreadResultsAreForgotten() {
        try (Worker _ = echo(client, "late");
                Stream<JsonNode> stream = queue.sweep("late").name("late").map(configs(30, 900_000))) {
            Iterator<JsonNode> results = stream.iterator();
            results.next();
            await().atMost(AgentCluster.PATIENCE).until(() -> status("late").isBehind());
            assertThat(queue.await("late-30", Duration.ZERO).pendingReason()).contains("uncollected");
            awaitLog("late-30");
            assertThat(queue.await("late-2", Duration.ZERO).isOver()).isTrue();

            List<WorkItem> unread = queue.submit(configs(10, 900_000).stream()
                    .map(config -> NewWork.of("late").config(config))
                    .toList());
            assertThat(queue.await(unread.getLast().id(), AgentCluster.PATIENCE).status())
                    .isEqualTo("completed");
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> queue.get(unread.getFirst().id()))
                    .matches(gone -> gone.details().path("reason").asText().equals("forgotten"));

            assertThat(results)
                    .toIterable()
                    .map(result -> Integer.valueOf(result.asText().strip()))
                    .isEqualTo(IntStream.rangeClosed(2, 30).boxed().toList());
        }
        assertThat(ran).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void aSweepCanOptOutOfItsHolds() {
        Sweep sweep = queue.sweep("unheld").name("unheld").options(work -> work.hold(false));
        try (Worker _ = echo(client, "unheld");
                Stream<JsonNode> results = sweep.map(configs(2, 0))) {
            results.iterator().next();
            assertThat(queue.await("unheld-2", AgentCluster.PATIENCE).isOver()).isTrue();
            assertThat(status("unheld").held()).isZero();
        }
    }

    @Test
    void equalConfigsContinueASweep() throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode first = json.readTree("{\"n\": 1, \"lr\": 1e-5, \"layers\": [{\"width\": 8.0, \"act\": null}]}");
        JsonNode equal = json.readTree("{\"layers\": [{\"act\": null, \"width\": 8}], \"lr\": 0.00001, \"n\": 1.0}");
        List<Object> again = List.of(equal, json.convertValue(equal, Map.class));
        Sweep sweep = queue.sweep("equal").name("equal");
        try (Worker worker = echo(client, "equal")) {
            assertThat(sweep.map(List.of(first, json.convertValue(first, Map.class))))
                    .hasSize(2);
            assertThat(sweep.map(again)).hasSize(2);
            assertThat(sweep.map(lazy(again))).hasSize(2);
        }
        assertThat(ran).containsExactlyInAnyOrder("equal-1", "equal-2");
        assertRefused(sweep, List.of(equal, Map.of("n", 2)), "equal-2");
    }

    @Test
    void theRecordKnowsTheSizeAndSelectsExactlyOneSweep() {
        try (Worker worker = echo(client, "sized")) {
            try (Stream<JsonNode> results =
                    queue.sweep("sized").name("lr").window(2).map(configs(50, 0))) {
                assertThat(results.iterator().next().asText()).isEqualTo("1");
            }
            assertThat(queue.sweep("sized").name("lr-large").window(1).map(lazy(configs(3, 0))))
                    .hasSize(3);
        }
        assertThat(status("lr").size()).hasValue(50);
        assertThat(status("lr").isSubmissionComplete()).isFalse();
        assertThat(status("lr-large").size()).hasValue(3);
        assertThat(queue.sweeps()).extracting(SweepStatus::name).containsSubsequence("lr-large", "lr");
        assertThat(queue.list(Map.of("sweep", "lr"))).extracting(WorkItem::id).containsExactly("lr-1", "lr-2");
        assertThat(queue.withPrefix("lr-").retry()).isZero();
        awaitLog("spans 2 sweeps");

        assertThat(status("lr").held()).isPositive();
        queue.inSweep("lr").release();
        assertThat(status("lr").held()).isZero();
        assertThat(queue.inSweep("lr").delete()).isEqualTo(2);
        assertThat(queue.sweepStatus("lr")).isEmpty();
        assertThat(queue.get("lr-large-1").sweep()).contains("lr-large");
    }

    @Test
    void aReusedNameReattachesOrIsRefusedAsAWhole() {
        Sweep sweep = queue.sweep("reused").name("reused").window(2);
        try (Worker worker = echo(client, "reused")) {
            assertThat(sweep.map(configs(5, 0))).hasSize(5);
            assertThat(logged).noneMatch(line -> line.contains("exists"));
            queue.delete("reused-1");

            List<Map<String, Integer>> other = configs(7, 0);
            other.set(4, Map.of("n", 99));
            assertRefused(sweep, other, "reused-5");
            assertRefused(
                    queue.sweep("reused").name("reused").options(work -> work.maxAttempts(9)),
                    lazy(configs(5, 0)),
                    "max_attempts");
            assertThat(queue.list(Map.of("sweep", "reused"))).hasSize(4);

            assertThat(sweep.map(configs(6, 0))).hasSize(6);
            assertThat(ran).hasSize(7);
            awaitLog(
                    "4 completed before, and not run again (old results); 1 forgotten or deleted, and run again; 1 new.");

            // Version 0.3.0 told its users to free a name like this.
            queue.withPrefix("reused-").delete();
            assertThat(sweep.map(other.subList(4, 5)).map(JsonNode::asText)).containsExactly("99");
            assertThat(status("reused").size()).hasValue(1);
        }
    }

    @Test
    void optionsMayDifferBetweenItems() {
        AtomicInteger counter = new AtomicInteger();
        try (Worker worker = echo(client, "mixed")) {
            Sweep times = queue.sweep("mixed")
                    .name("times")
                    .options(work -> work.notBefore(Instant.ofEpochSecond(counter.incrementAndGet())));
            assertThat(times.map(configs(3, 0))).hasSize(3);
            assertThat(status("times").submitted()).isEqualTo(3);

            Sweep priorities = queue.sweep("mixed").window(1).options(work -> work.priority(counter.incrementAndGet()));
            assertThat(priorities
                            .asCompleted(configs(3, 0))
                            .map(item -> item.json().path("priority").asInt()))
                    .containsExactly(4, 5, 6);
        }
    }

    @Tag("long")
    @Test
    void theLogSaysWhyNothingArrives() {
        Sweep sweep = queue.sweep("broken").name("broken").options(work -> work.retryAfter(AgentCluster.PATIENCE));
        CompletableFuture<List<WorkItem>> items = CompletableFuture.supplyAsync(
                () -> sweep.asCompleted(configs(2, 0)).toList());
        try (Worker worker = client.worker()
                .on("broken", work -> {
                    throw new IllegalStateException("no such data set");
                })
                .start()) {
            awaitLog("broken-1: attempt 1 failed");
        }
        queue.inSweep("broken").cancel();
        assertThat(items.join()).hasSize(2);
        assertThat(logged)
                .filteredOn(line -> line.startsWith("An attempt of broken-"))
                .singleElement()
                .asString()
                .contains("no such data set");
    }

    @Tag("long")
    @Test
    void aSourceThatWaitsDoesNotKeepBackItsFirstConfigs() {
        Iterable<Map<String, Integer>> waiting = () -> Stream.iterate(1, n -> n + 1)
                .peek(n -> await().atMost(AgentCluster.PATIENCE).until(() -> n < 4 || ran.size() == 3))
                .limit(4)
                .map(n -> Map.of("n", n))
                .iterator();
        try (Worker worker = echo(client, "waiting")) {
            assertThat(queue.map("waiting", waiting)).hasSize(4);
        }
    }

    @Tag("long")
    @Test
    void aJobThatWaitsForItsOwnSlotIsToldSoAndLearnsOfADeletion() {
        try (Worker worker = client.worker()
                .on(
                        "nested",
                        work -> queue.sweep("nested")
                                .name("inner")
                                .asCompleted(configs(1, 0))
                                .map(WorkItem::error)
                                .toList())
                .start()) {
            String id = queue.submit(NewWork.of("nested")).id();
            awaitLog("keeps its slot");
            queue.inSweep("inner").delete();
            assertThat(queue.await(id, AgentCluster.PATIENCE).result()).hasToString("[\"The work item was deleted.\"]");
        }
    }

    @Tag("long")
    @Test
    void aSlowReaderOfLargeResultsGetsThemAllAndForgottenConfigsAreCompared() {
        Sweep sweep = queue.sweep("large").name("large");
        List<Map<String, Integer>> configs = configs(60, 800_000);
        try (Worker worker = echo(client, "large")) {
            Iterator<JsonNode> results = sweep.map(configs).iterator();
            results.next();
            await().atMost(AgentCluster.PATIENCE).until(() -> status("large").isBehind());
            assertThat(results).toIterable().hasSize(59);
            assertThat(ran).hasSize(60);
            long forgotten = status("large").forgotten();
            assertThat(forgotten).isPositive();

            assertThat(sweep.map(configs).count()).isEqualTo(60);
            awaitLog(forgotten + " forgotten or deleted, and run again");
            assertThat(logged).noneMatch(line -> line.contains("other configs"));

            assertThatExceptionOfType(ApiException.class).isThrownBy(() -> queue.get("large-1"));
            configs.set(0, Map.of("n", 0));
            try (Stream<JsonNode> other = sweep.map(lazy(configs))) {
                Iterator<JsonNode> changed = other.iterator();
                assertThat(changed.next().asText()).isEqualTo("0");
                // The digest of lazy configs is compared only when the last of them is submitted.
                assertThat(changed).toIterable().hasSize(59);
            }
            awaitLog("had other configs");
        } finally {
            queue.inSweep("large").delete();
        }
    }
}
