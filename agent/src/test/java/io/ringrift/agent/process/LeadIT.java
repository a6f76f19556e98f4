package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.LeadTask;
import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client's {@code lead} at agents that are processes. */
class LeadIT {
    /** With this grace a successor starts only because it was told that its predecessor has ended. */
    private static final Duration HOUR = Duration.ofHours(1);

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Leadership> leaderships = new ArrayList<>();
    private AgentCluster cluster;
    private int generation;

    @TempDir
    private Path root;

    @AfterEach
    void end() {
        leaderships.forEach(Leadership::close);
        cluster.close();
    }

    @Test
    void underBullyTheSuccessorStartsWhenItsPredecessorHasEnded() throws Exception {
        handOverTwice(new AgentCluster(root, 2, Map.of()));
    }

    @Test
    void underRaftToo() throws Exception {
        handOverTwice(new AgentCluster(root, 3, AgentCluster.DEFAULT_VOTERS));
    }

    private void handOverTwice(AgentCluster agents) throws Exception {
        AgentProcess first = start(agents);
        AgentProcess second = cluster.agent(first.nodeId().equals("n-0") ? "n-1" : "n-0");
        pretendToHaveLedForADay(first);
        lead(first, options -> options.grace(HOUR).releaseOnReturn());
        Leadership standby = lead(second, options -> options.grace(HOUR).releaseOnReturn());
        expect("start " + first.nodeId());
        assertThat(standby.runIfLeader(client -> events.add("job"))).isFalse();
        assertThat(first.code("GET", "/health/leader", "")).isEqualTo(200);
        assertThat(second.code("GET", "/health/leader", "")).isEqualTo(503);
        assertThat(transfer(second, first.nodeId())).isEqualTo(409);
        assertThat(transfer(first, "nobody")).isEqualTo(400);

        assertThat(transfer(first, second.nodeId())).isEqualTo(200);
        expect("end " + first.nodeId(), "start " + second.nodeId());
        await().atMost(AgentCluster.PATIENCE).until(() -> standby.runIfLeader(client -> events.add("job")));
        expect("job");

        assertThat(transfer(second, first.nodeId())).isEqualTo(200);
        expect("end " + second.nodeId(), "start " + first.nodeId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP", "TERM"})
    void theTaskEndsWithItsAgentBeforeTheNextStarts(String signal) throws Exception {
        AgentProcess first = start(new AgentCluster(root, 3, AgentCluster.DEFAULT_VOTERS));
        cluster.agents().forEach(agent -> lead(agent, options -> options.grace(Duration.ofSeconds(1))));
        expect("start " + first.nodeId());

        first.signal(signal);

        expect("end " + first.nodeId());
        assertThat(next()).startsWith("start ").doesNotEndWith(first.nodeId());
        first.kill();
    }

    @Test
    @Tag("long")
    void aFencedTaskWaitsForNobody() throws Exception {
        AgentProcess first = start(new AgentCluster(root, 3, AgentCluster.DEFAULT_VOTERS));
        cluster.agents()
                .forEach(agent -> lead(agent, options -> options.grace(HOUR).fenced()));
        expect("start " + first.nodeId());

        first.kill();

        assertThat(List.of(next(), next())).contains("end " + first.nodeId()).anyMatch(it -> it.startsWith("start "));
    }

    @Tag("long")
    @Test
    void theSuccessorWaitsForAnExecutorThatOutlivesTheTask() throws Exception {
        AgentProcess agent = start(new AgentCluster(root, 1, Map.of()));
        pretendToHaveLedForADay(agent);
        Leadership.Builder options = options(agent).grace(Duration.ofSeconds(1));
        Leadership first = lead(options, client -> {
            var batch = CompletableFuture.runAsync(
                    () -> events.add("batch"), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
            events.add("first");
            batch.get();
        });
        expect("first");

        first.close();
        lead(options, client -> events.add("second"));

        expect("batch", "second");
    }

    @Test
    void aTaskThatThrowsIsRestartedWithoutItsProcessesAndKeepsItsName() throws Exception {
        AgentProcess agent = start(new AgentCluster(root, 1, Map.of()));
        Leadership.Builder options = options(agent)
                .grace(Duration.ofSeconds(1))
                .fenced()
                .releaseOnReturn()
                .name("one");
        List<Process> children = new CopyOnWriteArrayList<>();
        Leadership first = lead(options.onStop(() -> events.add("stop")), client -> {
            children.add(
                    client.start(new ProcessBuilder("sh", "-c", "trap '' TERM; echo $RINGRIFT_EPOCH; exec sleep 600")));
            events.add(client.epoch() + " " + children.getLast().inputReader().readLine());
            if (children.size() == 1) {
                throw new LinkageError("the first call fails");
            }
            children.getLast().waitFor();
        });
        String started = next();
        long epoch = agent.get("/leader").orElseThrow().getLong("epoch");
        assertThat(started).isEqualTo(epoch + " " + epoch);
        lead(options, client -> events.add("twin"));

        expect("stop", started);
        assertThat(children).extracting(Process::isAlive).containsExactly(false, true);

        first.close();
        expect("stop", "twin");
        assertThat(children).noneMatch(Process::isAlive);
    }

    @Test
    @Tag("long")
    void aTaskThatKeepsFailingInOnePodRunsInAnother() throws Exception {
        AgentProcess first = start(new AgentCluster(root, 2, Map.of()));
        AgentProcess second = cluster.agent(first.nodeId().equals("n-0") ? "n-1" : "n-0");
        CompletableFuture<Long> firstFailure = new CompletableFuture<>();
        lead(options(first), client -> {
            firstFailure.complete(System.nanoTime());
            throw new IOException("The disk is full.");
        });
        lead(second, options -> options);

        expect("start " + second.nodeId());

        assertThat(Duration.ofNanos(System.nanoTime() - firstFailure.get(0, TimeUnit.SECONDS)))
                .isBetween(Duration.ofSeconds(15), Duration.ofSeconds(45));
    }

    @Test
    @Tag("long")
    void aBlockedTaskDoesNotPreventTheNextStart() throws Exception {
        AgentProcess agent = start(new AgentCluster(root, 1, Map.of()));
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        List<RingRift> calls = new CopyOnWriteArrayList<>();
        lead(options(agent).grace(Duration.ZERO).onStop(() -> events.add("stop")), client -> {
            calls.add(client);
            events.add("start");
            unblocked.join();
        });
        expect("start");

        agent.signal("STOP");
        expect("stop");
        agent.signal("CONT");

        expect("start");
        assertThat(calls).extracting(RingRift::isStopping).containsExactly(true, false);
        unblocked.complete(null);
    }

    @Test
    void tasksRunAndWriteThroughAllStagesAndBack() throws Exception {
        AgentProcess leader = start(new AgentCluster(root, 2, Map.of("RAFT_VOTERS", "n-0,n-1")));
        AgentProcess follower = cluster.agent(leader.nodeId().equals("n-0") ? "n-1" : "n-0");
        List<RingRift> calls = new CopyOnWriteArrayList<>();
        lead(options(leader).name("plain").grace(Duration.ZERO), calls::add);
        lead(options(leader).name("fenced").fenced(), calls::add);
        await().atMost(AgentCluster.PATIENCE).until(() -> calls.size() == 2);
        long first = calls.getFirst().epoch();
        RingRift elsewhere =
                RingRift.builder().url(follower.uri("").toString()).build().withEpoch(first);

        for (int round = 0; round < 2; round++) {
            configure("http", "bully", false);
            configure("hybrid", "bully", false);
            configure("swim", "bully", true);
            configure("swim", "hybrid", true);
            configure("swim", "raft", true);
            long epoch = cluster.awaitLeader().getLong("epoch");
            assertThat(epoch).isGreaterThan(first);
            assertThat(calls).hasSize(2).noneMatch(RingRift::isStopping);
            await().until(() -> calls.stream().allMatch(call -> call.epoch() == epoch));
            calls.forEach(call -> call.keys().put("led", epoch));
            elsewhere.keys().put("led", first);
        }

        long last = calls.getFirst().epoch();
        assertThat(transfer(leader, follower.nodeId())).isEqualTo(200);
        await().atMost(AgentCluster.PATIENCE).until(() -> calls.stream().allMatch(RingRift::isStopping));
        assertThat(calls).extracting(RingRift::epoch).containsOnly(last);
        for (RingRift stale : List.of(calls.getFirst(), elsewhere)) {
            assertThatThrownBy(() -> stale.keys().put("led", 0)).hasMessageContaining("is stale");
        }
    }

    private void configure(String membership, String consensus, boolean raft) {
        JsonObject keys = JsonObject.of(
                "RINGRIFT_MEMBERSHIP_MODE",
                membership,
                "RINGRIFT_CONSENSUS_MODE",
                consensus,
                "RINGRIFT_RAFT_ENABLED",
                Boolean.toString(raft));
        String document =
                JsonObject.of("generation", ++generation, "keys", keys).encode();
        cluster.agents()
                .forEach(agent ->
                        assertThat(agent.code("PUT", "/config", document)).isEqualTo(200));
        String source = consensus.equals("bully") ? "bully" : "raft";
        for (AgentProcess agent : cluster.agents()) {
            await().atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            source.equals(agent.get("/leader").orElseThrow().getString("source"))
                                    && agent.get("/raft/status").orElseThrow().getBoolean("raft_available") == raft);
        }
    }

    private AgentProcess start(AgentCluster agents) {
        cluster = agents.start();
        return cluster.agent(cluster.awaitLeader().getString("leader"));
    }

    private static void pretendToHaveLedForADay(AgentProcess leader) {
        await().atMost(AgentCluster.PATIENCE).until(() -> {
            long epoch = leader.get("/leader").orElseThrow().getLong("epoch");
            JsonObject notice = JsonObject.of("cluster", "processes", "epoch", epoch, "quiet_ms", 86_400_000);
            return post(leader, "/cluster/handover", notice) == 200;
        });
    }

    private static int transfer(AgentProcess from, String to) {
        return post(from, "/leader/transfer", JsonObject.of("to", to));
    }

    private static int post(AgentProcess agent, String path, JsonObject body) {
        return agent.code("POST", path, body.encode());
    }

    private Leadership lead(AgentProcess agent, UnaryOperator<Leadership.Builder> options) {
        LeadTask task = client -> {
            events.add("start " + agent.nodeId());
            try {
                new CountDownLatch(1).await();
            } finally {
                // A slow end, during which a hasty successor would show.
                Thread.sleep(300);
                events.add("end " + agent.nodeId());
            }
        };
        return lead(options.apply(options(agent)), task);
    }

    private static Leadership.Builder options(AgentProcess agent) {
        return RingRift.builder()
                .url("http://127.0.0.1:" + agent.port())
                .build()
                .leadership();
    }

    private Leadership lead(Leadership.Builder options, LeadTask task) {
        leaderships.add(options.start(task));
        return leaderships.getLast();
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(next()).isEqualTo(event);
        }
    }

    private String next() throws InterruptedException {
        return events.poll(AgentCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
