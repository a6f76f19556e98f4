package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.ringrift.client.ApiException;
import io.ringrift.client.Lock;
import io.ringrift.client.LockLostException;
import io.ringrift.client.NewWork;
import io.ringrift.client.PastAttempt;
import io.ringrift.client.RingRift;
import io.ringrift.client.Sweep;
import io.ringrift.client.WorkFailedException;
import io.ringrift.client.WorkFailure;
import io.ringrift.client.WorkItem;
import io.ringrift.client.Worker;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client against three voters as processes. */
class JavaClientIT {
    private static final String TOKEN = "a-credential-for-tests";
    private static final Duration PATIENCE = AgentCluster.PATIENCE;

    @TempDir
    private static Path root;

    private static AgentCluster cluster;

    @BeforeAll
    static void start() {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RINGRIFT_RAFT_PROFILE", "steady");
        environment.put("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN);
        cluster = new AgentCluster(root, 3, environment).start();
        cluster.awaitRaft(cluster.agents());
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    private static String urls() {
        return cluster.agents().stream()
                .map(agent -> "http://127.0.0.1:" + agent.port())
                .collect(Collectors.joining(","));
    }

    private static RingRift client(String nodeId) {
        return RingRift.builder().url(urls()).token(TOKEN).nodeId(nodeId).build();
    }

    @Test
    void keysAreWrittenReadAndDeletedWithTheirVersions() {
        RingRift client = client("n-0");
        String name = "dir/ü %?#+*";
        long version = client.keys().put(name, Map.of("size", 1.5), 0);

        assertThat(client.keys().get(name)).hasValueSatisfying(found -> {
            assertThat(found.value().path("size").asDouble()).isEqualTo(1.5);
            assertThat(found.version()).isEqualTo(version);
        });
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> client.keys().put(name, 2, version + 1))
                .satisfies(refused -> {
                    assertThat(refused.code()).isEqualTo("VERSION_CONFLICT");
                    assertThat(refused.details().path("version").asLong()).isEqualTo(version);
                });
        assertThat(client.keys().list("")).isNotEmpty();
        assertThat(client.keys().list("dir/"))
                .singleElement()
                .satisfies(found -> assertThat(found.key()).isEqualTo(name));
        client.keys().delete(name, version);
        assertThat(client.keys().get(name)).isEmpty();
    }

    @Test
    void whoeverActsUnderAnEpochOfThePastIsRefused() {
        RingRift client = client("n-0");
        long epoch = client.leader().epoch();
        client.withEpoch(epoch).keys().put("fenced", 1);

        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> client.withEpoch(1).keys().put("fenced", 2))
                .satisfies(refused -> assertThat(refused.code()).isEqualTo("STALE_EPOCH"));
        assertThat(client.members()).extracting(member -> member.state()).containsOnly("ALIVE");
    }

    @Tag("long")
    @Test
    void workOfAWorkerThatDiedGoesToAnother() {
        RingRift client = client("n-0");
        WorkItem added = client.work().submit(NewWork.of("orphan").heartbeat(Duration.ofSeconds(1)));
        WorkItem claimed =
                client.work().claim(List.of("orphan"), 1, Duration.ZERO).getFirst();

        try (Worker worker =
                client("n-1").worker().on("orphan", work -> work.attempt()).start()) {
            WorkItem done = client.work().await(added.id(), PATIENCE);
            assertThat(done.result().asInt()).isGreaterThan(claimed.attempt());
            assertThat(done.claimedBy()).contains("n-1");
        }
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> client.work().complete(claimed, "too late"))
                .satisfies(refused -> assertThat(refused.is("NOT_CLAIMANT", "STALE_ATTEMPT", "WRONG_STATE"))
                        .as(refused.code())
                        .isTrue());
    }

    @Test
    void anOldClaimCannotReportForANewItemWithItsId() {
        var work = client("n-0").work();
        NewWork reused = NewWork.of("reused").id("reused").maxAttempts(1);
        work.submit(reused.heartbeat(Duration.ofSeconds(2)));
        WorkItem old =
                work.start(work.claim(List.of("reused"), 1, Duration.ZERO).getFirst());
        work.await("reused", PATIENCE);
        work.delete("reused");
        work.submit(reused.heartbeat(Duration.ofMinutes(5)));
        WorkItem present =
                work.start(work.claim(List.of("reused"), 1, Duration.ZERO).getFirst());

        List<Runnable> reports = List.of(
                () -> work.start(old),
                () -> work.heartbeat(old, "old"),
                () -> work.complete(old, "old"),
                () -> work.completeAndClaim(old, "old", List.of("reused")),
                () -> work.fail(old, WorkFailure.forGood("old")),
                () -> work.release(old));
        assertThat(reports)
                .allSatisfy(report -> assertThatExceptionOfType(ApiException.class)
                        .isThrownBy(report::run)
                        .withMessageContaining("the id was submitted again"));
        assertThat(work.complete(present, "new").result().asText()).isEqualTo("new");
    }

    @Test
    void workThatIsCancelledIsInterruptedAndEnds() {
        RingRift client = client("n-0");
        CompletableFuture<String> why = new CompletableFuture<>();
        try (Worker worker = client.worker()
                .on("endless", work -> {
                    work.progress(Map.of("epoch", 7));
                    try {
                        return new CountDownLatch(1).await(1, TimeUnit.HOURS);
                    } finally {
                        why.complete(work.over().orElse("not over"));
                    }
                })
                .start()) {
            String id = client.work()
                    .submit(NewWork.of("endless").heartbeat(Duration.ofSeconds(1)))
                    .id();
            await().atMost(PATIENCE)
                    .until(() -> client.work().get(id).progress().path("epoch").asInt() == 7);
            client.work().cancel(id);

            assertThat(client.work().await(id, PATIENCE).status()).isEqualTo("cancelled");
            assertThat(why).isCompletedWithValue("cancelled");
        }
    }

    @Test
    void aSweepDeliversItsResultsInOrderAndReattachesByName() {
        RingRift client = client("n-0");
        List<String> ran = new CopyOnWriteArrayList<>();
        List<Map<String, Integer>> configs =
                Stream.of(1, 2, 0, 4).map(n -> Map.of("n", n)).toList();
        Sweep sweep = client.work().sweep("divide").name("divide").window(2).options(work -> work.maxAttempts(1));

        try (Worker worker = client.worker()
                .on("divide", work -> {
                    ran.add(work.id());
                    return 12 / work.config().path("n").asInt();
                })
                .start()) {
            List<Integer> results = new ArrayList<>();
            try (Stream<JsonNode> stream = sweep.map(configs)) {
                assertThatExceptionOfType(WorkFailedException.class)
                        .isThrownBy(() -> stream.forEach(result -> results.add(result.asInt())))
                        .withMessageContainingAll("divide-3 failed", "ArithmeticException")
                        .satisfies(failed -> assertThat(failed.item().history())
                                .extracting(PastAttempt::outcome)
                                .containsExactly("failed"));
            }
            assertThat(results).containsExactly(12, 6);

            assertThat(sweep.asCompleted(configs)
                            .map(item -> item.status().equals("completed")
                                    ? item.result().asText()
                                    : item.status()))
                    .containsExactlyInAnyOrder("12", "6", "failed", "3");
            assertThat(ran).hasSize(4).doesNotHaveDuplicates();
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> sweep.map(List.of(Map.of("n", 7))).toList())
                    .matches(refused -> refused.is("ALREADY_EXISTS"));
            assertThat(client.work().withPrefix("divide-").delete()).isEqualTo(4);

            Iterable<Map<String, Integer>> endless =
                    () -> Stream.generate(() -> configs.get(0)).iterator();
            try (Stream<Integer> stream =
                    client.work().sweep("divide").window(5).mapAs(endless, Integer.class)) {
                assertThat(stream.limit(12)).hasSize(12).containsOnly(12);
            }
        }
    }

    @Test
    void aLockIsRenewedAsLongAsItIsHeldAndTellsWhenItIsLost() throws Exception {
        RingRift holder = client("n-0");
        RingRift other = client("n-1");
        // A renewal has over half of this time, which must outlast a stall of a busy machine.
        Duration ttl = Duration.ofSeconds(6);
        CompletableFuture<Lock> won = new CompletableFuture<>();
        CountDownLatch lost = new CountDownLatch(1);

        Lock lock = holder.lock("shard", ttl);
        lock.onLost(lost::countDown);
        assertThat(other.tryLock("shard", ttl, ttl.plusMillis(500))).isEmpty();
        Thread waiting = Thread.ofVirtual().start(() -> won.complete(other.lock("shard", ttl)));
        assertThat(lock.isLost()).isFalse();

        other.locks().release(other.locks().get("shard").orElseThrow());

        try (Lock next = won.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            assertThat(next.token()).isGreaterThan(lock.token());
            assertThat(lost.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
            assertThat(next.isLost()).isFalse();
        }
        waiting.join();
        assertThat(other.locks().get("shard")).isEmpty();
    }

    @Tag("long")
    @Test
    void aWorkerNoticesNothingOfALeaderThatIsKilled() throws Exception {
        AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
        String node = cluster.agents().stream()
                .filter(agent -> agent != leader)
                .findFirst()
                .orElseThrow()
                .nodeId();
        RingRift client = client(node);
        CountDownLatch killed = new CountDownLatch(1);
        BlockingQueue<String> begun = new LinkedBlockingQueue<>();
        try (Worker worker = client.worker()
                .atOnce(2)
                .on("long", work -> {
                    begun.add(work.id());
                    killed.await();
                    return work.attempt();
                })
                .start()) {
            List<WorkItem> added = client.work()
                    .submit(Stream.generate(() -> NewWork.of("long").heartbeat(Duration.ofSeconds(5)))
                            .limit(4)
                            .toList());
            begun.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            begun.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            leader.kill();
            killed.countDown();

            for (WorkItem item : added) {
                WorkItem done = client.work().await(item.id(), PATIENCE);
                assertThat(done.status()).as(done.toString()).isEqualTo("completed");
                assertThat(done.result().asInt()).isEqualTo(1);
            }
        } finally {
            leader.start();
            cluster.awaitRaft(cluster.agents());
        }
    }

    /** The healthy worker stays busy until the broken one could have used up every attempt of the oldest items. */
    @Test
    void aBrokenWorkerBesideABusyOneFailsNothingForGood() {
        RingRift client = client("n-0");
        CountDownLatch busy = new CountDownLatch(1);
        Semaphore begun = new Semaphore(0);
        List<WorkItem> added = client.work()
                .submit(Stream.generate(
                                () -> NewWork.of("shared").maxAttempts(2).retryAfter(Duration.ofSeconds(3)))
                        .limit(4)
                        .toList());
        try (Worker healthy = client.worker()
                .on("shared", _ -> {
                    begun.release();
                    return busy.await(1, TimeUnit.HOURS);
                })
                .start()) {
            await().atMost(PATIENCE).until(begun::tryAcquire);
            try (Worker broken = client("n-1")
                    .worker()
                    .on("shared", _ -> {
                        throw new IllegalStateException("no GPU");
                    })
                    .start()) {
                await().atMost(PATIENCE)
                        .until(() -> client.work()
                                .get(added.get(1).id())
                                .pendingReason()
                                .equals(Optional.of("resting")));
            } finally {
                busy.countDown();
            }
            assertThat(added)
                    .allSatisfy(item -> assertThat(
                                    client.work().await(item.id(), PATIENCE).status())
                            .isEqualTo("completed"));
        }
    }

    @Test
    void aLoneWorkerThatKeepsFailingStillUsesEveryAttempt() {
        RingRift client = client("n-0");
        NewWork poison = NewWork.of("poison").maxAttempts(2).retryAfter(Duration.ofSeconds(1));
        List<WorkItem> added = client.work().submit(List.of(poison, poison));
        try (Worker worker = client.worker()
                .on("poison", _ -> {
                    throw new IllegalStateException("bad input");
                })
                .start()) {
            assertThat(added)
                    .allSatisfy(item -> assertThat(
                                    client.work().await(item.id(), PATIENCE).status())
                            .isEqualTo("failed"));
        }
    }

    @Test
    void badItemsDoNotKeepAWorkerFromAGoodOneThatWaitsAtNoCost() {
        RingRift client = client("n-0");
        client.work()
                .submit(Stream.generate(() -> NewWork.of("mixed")).limit(30).toList());
        String good = client.work()
                .submit(NewWork.of("mixed").config(Map.of("key", 1)).maxAttempts(1))
                .id();
        try (Worker worker = client.worker()
                .on("mixed", work -> {
                    JsonNode value = work.config().required("key");
                    if (work.attempt() < 3) {
                        throw WorkFailure.postpone("not yet", Duration.ZERO);
                    }
                    return value;
                })
                .start()) {
            assertThat(client.work().await(good, Duration.ofSeconds(30)).status())
                    .isEqualTo("completed");
        }
    }

    @Test
    void workThatIsGivenBackKeepsItsProgressAndItsOnlyAttempt() {
        RingRift client = client("n-0");
        String id = client.work().submit(NewWork.of("saved").maxAttempts(1)).id();
        try (Worker worker = client.worker()
                .on("saved", work -> {
                    await().atMost(PATIENCE).until(work::stopping);
                    work.progress(7);
                    throw WorkFailure.retry("saved");
                })
                .start()) {
            await().atMost(PATIENCE).until(() -> client.work().get(id).status().equals("running"));
        }
        try (Worker worker =
                client.worker().on("saved", work -> work.earlierProgress()).start()) {
            WorkItem done = client.work().await(id, PATIENCE);
            assertThat(done.result().asInt()).isEqualTo(7);
            assertThat(done.interruptions()).isEqualTo(1);
        }
    }

    @Test
    void aCordonedNodeAndAPausedOrLimitedTypeGiveNoWork() {
        RingRift client = client("laptop");
        List<String> types = List.of("a/b c");
        String type = types.getFirst();
        String second = client.work()
                .submit(List.of(NewWork.of(type), NewWork.of(type)))
                .getLast()
                .id();

        assertThat(client.cordons().cordon("laptop").isCordoned()).isTrue();
        assertThat(client.work().claim(types, 2, Duration.ZERO)).isEmpty();
        assertThat(client.cordons().uncordon("laptop").isCordoned()).isFalse();

        assertThat(client.work().types().pause(type).isPaused()).isTrue();
        assertThat(client.work().claim(types, 2, Duration.ZERO)).isEmpty();
        assertThat(client.work().get(second).pendingReason()).contains("paused");
        client.work().types().resume(type);

        assertThat(client.work().types().limit(type, 1).limit()).hasValue(1);
        List<WorkItem> claimed = client.work().claim(types, 2, Duration.ZERO);
        assertThat(claimed).hasSize(1);
        assertThat(client.cordons().list())
                .anyMatch(
                        node -> node.workIds().equals(List.of(claimed.getFirst().id())));
        assertThat(client.work().types().list())
                .anyMatch(some -> some.name().equals(type) && some.count("claimed") == 1);
        assertThat(client.work().types().removeLimit(type).limit()).isEmpty();

        client.work().cancel(second);
        assertThat(client.work().retry(second).status()).isEqualTo("pending");
    }

    @Test
    void aWorkerRidesOutARestartOfItsAgent() {
        AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
        AgentProcess own = cluster.agents().stream()
                .filter(agent -> agent != leader)
                .findFirst()
                .orElseThrow();
        RingRift client = RingRift.builder()
                .url("http://127.0.0.1:" + own.port())
                .token(TOKEN)
                .nodeId(own.nodeId())
                .build();
        CountDownLatch away = new CountDownLatch(1);
        String id = client.work().submit(NewWork.of("steady").maxAttempts(1)).id();
        try (Worker worker =
                client.worker().on("steady", _ -> away.await(1, TimeUnit.HOURS)).start()) {
            await().atMost(PATIENCE).until(() -> client.work().get(id).status().equals("running"));
            own.kill();
            try {
                await().atMost(PATIENCE)
                        .until(() -> client("n-0").members().stream()
                                .anyMatch(member -> member.state().equals("FAILED")));
            } finally {
                away.countDown();
                own.start();
                cluster.awaitRaft(cluster.agents());
                // Later tests claim work as this node, which the leader would take back from a failed one.
                SwimCluster.awaitOneView(cluster.agents());
            }
            assertThat(client.work().await(id, PATIENCE).status()).isEqualTo("completed");
        }
    }

    /** What people copy, as they run it. */
    @Test
    void theManualsWorkerWorksUntilItIsToldToEnd() throws Exception {
        Path log = root.resolve("worker.txt");
        Process worker = launch(firstExample("docs/use/java.md", "## Workers in Java"), urls(), "n-2", log);
        try {
            RingRift client = client("n-0");
            String id = client.work()
                    .submit(NewWork.of("train").config(Map.of("epochs", 2)))
                    .id();
            WorkItem done = client.work().await(id, PATIENCE);
            assertThat(done.result().path("model").asText())
                    .as(Files.readString(log))
                    .isEqualTo("s3://models/" + id);
        } finally {
            worker.destroy();
        }
        assertThat(worker.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(worker.exitValue()).as("ended by SIGTERM").isEqualTo(143);
    }

    @Test
    void theReadmesLeaderRunsAtTheLeader() throws Exception {
        String program =
                "import io.ringrift.client.RingRift; void main() {" + firstExample("README.md", "## A leader") + "}";
        String name = cluster.awaitLeader().getString("leader");
        Path log = root.resolve("leader.txt");
        Process process =
                launch(program, "http://127.0.0.1:" + cluster.agent(name).port(), name, log);
        try {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log).content().containsPattern("leading in epoch \\d+"));
        } finally {
            process.destroy();
        }
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
    }

    /** With {@code ringrift.manual}, hack/released-clients names the files of a release. */
    private static String firstExample(String page, String heading) throws IOException {
        return Files.readString(Path.of(System.getProperty("ringrift.manual", ".."), page))
                .split(heading)[1]
                .split("```java\n")[1]
                .split("```")[0];
    }

    private static Process launch(String program, String agents, String nodeId, Path log) throws IOException {
        Path source = Files.writeString(Files.createTempFile(root, "Example", ".java"), program);
        String classPath = Stream.of(
                        RingRift.class,
                        ObjectMapper.class,
                        JsonFactory.class,
                        JsonProperty.class,
                        Jdk8Module.class,
                        JavaTimeModule.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(url -> Path.of(URI.create(url.toString())).toString())
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                source.toString());
        builder.environment()
                .putAll(Map.of(
                        "RINGRIFT_URL", agents, "RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN, "RINGRIFT_NODE_ID", nodeId));
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }
}
