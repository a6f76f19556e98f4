package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.Lock;
import io.ringrift.client.NewWork;
import io.ringrift.client.RingRift;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client inside a server, which owns the JVM and its threads. */
class JavaHostIT {
    private static AgentCluster cluster;
    private static String url;
    private static RingRift client;

    private final List<Process> hosts = new ArrayList<>();

    @TempDir
    private Path logs;

    @BeforeAll
    static void startAgent(@TempDir Path root) throws Exception {
        cluster = new AgentCluster(
                        root,
                        1,
                        Map.of(
                                "RINGRIFT_MEMBERSHIP_MODE",
                                "swim",
                                "RINGRIFT_CONSENSUS_MODE",
                                "raft",
                                "RAFT_VOTERS",
                                "n-0"))
                .start();
        url = cluster.agent(cluster.awaitLeader().getString("leader")).uri("").toString();
        client = RingRift.builder().url(url).build();
    }

    @AfterAll
    static void stopAgent() {
        cluster.close();
    }

    @AfterEach
    void killHosts() {
        hosts.forEach(host -> host.destroyForcibly().onExit().join());
    }

    @Tag("long")
    @Test
    void tasksOutlastAPauseAndEndWithTheJvm() throws Exception {
        client.work().submit(NewWork.of("sleep").id("sleeps"));
        Process host = startHost();
        awaitLog("began reports", "began invoices", "began polling", "began job");

        new ProcessBuilder("sh", "-c", "kill -STOP $0; sleep 3; kill -CONT $0", Long.toString(host.pid()))
                .start()
                .waitFor();
        await().during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(log()).doesNotContain("ended", "Cannot determine"));
        host.destroy();

        assertThat(host.waitFor(AgentCluster.PATIENCE)).isTrue();
        assertThat(log())
                .contains(
                        "JVM stalled",
                        "ended reports",
                        "ended invoices",
                        "clean-up may be incomplete",
                        "grace is over");
        assertThat(client.get("/work/sleeps").path("interruptions").asInt()).isOne();
        client.work().cancel("sleeps");
    }

    @Test
    @Tag("long")
    void oneJvmRunsTheTasksAndAnotherTakesOver() throws Exception {
        Process first = startHost();
        awaitLog("began reports", "began invoices");
        startHost();
        await().during(Duration.ofSeconds(5))
                .untilAsserted(() -> assertThat(log()).containsOnlyOnce("began reports"));

        first.destroyForcibly();

        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> assertThat(log()).containsSubsequence("began reports", "began reports"));
    }

    @Test
    void threadsDrawEachNumberOnce() {
        List<CompletableFuture<Integer>> numbers = Stream.generate(() -> CompletableFuture.supplyAsync(
                        () -> client.keys().update("number", Integer.class, last -> last.orElse(0) + 1),
                        Thread::startVirtualThread))
                .limit(20)
                .toList();

        assertThat(numbers.stream().map(CompletableFuture::join))
                .doesNotHaveDuplicates()
                .allMatch(number -> number >= 1 && number <= 20);
    }

    @Test
    @Tag("long")
    void aJobThatExitsTheJvmUsesAnAttempt() throws Exception {
        client.work().submit(NewWork.of("exit").id("exits").maxAttempts(1));

        assertThat(startHost().waitFor(AgentCluster.PATIENCE)).isTrue();

        assertThat(client.get("/work/exits").toString()).contains("called System.exit");
    }

    @Test
    void aCleanUpThatOutlivesRunIsAnError() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        Thread caller = Thread.currentThread();
        try {
            assertThatIllegalStateException()
                    .isThrownBy(() -> client.leadership()
                            .name("slow")
                            .fenced()
                            .grace(Duration.ZERO)
                            .run(leader -> {
                                caller.interrupt();
                                flushed.join();
                            }))
                    .withMessageContaining("grace");
        } finally {
            Thread.interrupted();
            flushed.complete(null);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTaskThatHasSeenTheStopFinishesItsCleanUp(boolean seesItBeforeTheInterrupt) {
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Void> seen = new CompletableFuture<>();
        CompletableFuture<Void> saved = new CompletableFuture<>();
        try (var _ = client.leadership()
                .fenced()
                .onStop(seesItBeforeTheInterrupt ? seen::join : () -> {})
                .start(leader -> {
                    began.complete(null);
                    while (!(seesItBeforeTheInterrupt || Thread.currentThread().isInterrupted())
                            || !leader.isStopping()) {
                        LockSupport.parkNanos(1_000_000);
                    }
                    seen.complete(null);
                    Thread.sleep(300);
                    saved.complete(null);
                })) {
            assertThat(began).succeedsWithin(AgentCluster.PATIENCE);
        }

        assertThat(saved).isDone();
    }

    @Test
    void aSlotKeepsItsThreadButNoInterrupt() {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 3; i++) {
            client.work().submit(NewWork.of("query").maxAttempts(1));
        }
        try (var _ = client.worker()
                .on("query", work -> {
                    Thread.sleep(1);
                    threads.add(Thread.currentThread());
                    Thread.currentThread().interrupt();
                    return null;
                })
                .start()) {
            await().atMost(AgentCluster.PATIENCE).until(() -> threads.size() == 3);
        }

        assertThat(Set.copyOf(threads)).hasSize(1);
        await().until(() -> !threads.getFirst().isAlive());
    }

    @Test
    void aFailedJobLeavesNoThreadLocalToTheNext() {
        ThreadLocal<String> uncommitted = ThreadLocal.withInitial(() -> "nothing");
        List<String> inherited = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 2; i++) {
            client.work().submit(NewWork.of("insert").maxAttempts(1));
        }
        try (var _ = client.worker()
                .on("insert", work -> {
                    inherited.add(uncommitted.get());
                    uncommitted.set("a row");
                    throw new IllegalStateException("before the commit");
                })
                .start()) {
            await().atMost(AgentCluster.PATIENCE).until(() -> inherited.size() == 2);
        }

        assertThat(inherited).containsOnly("nothing");
    }

    @Test
    void aPooledThreadWaitsForALockThatItHasPassedOn() {
        Lock first = client.lock("account");
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(first::close);

        try (Lock second = client.lock("account")) {
            assertThat(second.token()).isGreaterThan(first.token());
        }
    }

    @Test
    void aLimitedWaitDoesNotEndEarly() {
        Duration wait = Duration.ofSeconds(1);
        try (Lock held = client.lock("busy")) {
            long began = System.nanoTime();

            assertThat(client.tryLock(held.name(), Duration.ofSeconds(30), wait))
                    .isEmpty();
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(wait);
        }
    }

    private Process startHost() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        hosts.add(new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        JavaHost.class.getName(),
                        url)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(logs.resolve("hosts").toFile()))
                .start());
        return hosts.getLast();
    }

    private String log() throws IOException {
        return Files.readString(logs.resolve("hosts"));
    }

    private void awaitLog(String... texts) {
        await().atMost(AgentCluster.PATIENCE)
                .untilAsserted(() -> assertThat(log()).contains(texts));
    }
}
