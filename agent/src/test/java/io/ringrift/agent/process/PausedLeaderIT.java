package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.security.Certificates;
import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unfenced task with the default profile and TLS, whose agent stands still for a moment. */
class PausedLeaderIT {
    private static final String ADDRESS = "127.0.0.2";

    private final List<AgentProcess> starts = new CopyOnWriteArrayList<>();
    private final List<Leadership> programs = new ArrayList<>();
    private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
    private AgentCluster cluster;

    @TempDir
    private Path root;

    @AfterEach
    void end() {
        programs.forEach(Leadership::close);
        cluster.close();
        requests.close();
    }

    /** The pause outlasts two election timeouts, and leaves the rest of the tolerance to the tests beside this one. */
    @Test
    void theLeaderStaysAndDeniesItOnlyWithoutItsMajority() throws Exception {
        AgentProcess leader = startTask("raft");

        assertLeadsThroughPauses(leader, 2, 320);

        followers(leader).forEach(follower -> follower.signal("STOP"));
        await().until(() -> leader.code("GET", "/health/leader", "") == 503);
        assertThat(leader.get("/leader").orElseThrow().getBoolean("is_self")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"hybrid", "raft"})
    @Tag("long")
    @Tag("alone")
    void twentyPausesStopNothingAndDoNotDelayTheNextElection(String mode) throws Exception {
        AgentProcess leader = startTask(mode);

        // Reads keep heartbeats in flight, whose answers then seem to come late.
        var reading = new AtomicBoolean(true);
        Future<?> reads = requests.submit(() -> {
            StateClient client = new StateClient(leader);
            while (reading.get()) {
                client.get("/kv?prefix=k").expect(200);
            }
        });
        try {
            assertLeadsThroughPauses(leader, 20, 500);
        } finally {
            reading.set(false);
        }
        reads.get();

        leader.signal("STOP");
        awaitSuccessor(leader, Duration.ofSeconds(1));
    }

    @Test
    @Tag("long")
    void aLongPauseIsNotBlamedOnTheDisk() throws InterruptedException {
        cluster = new AgentCluster(root, 1, Map.of()).start();
        AgentProcess agent = cluster.agent(cluster.awaitLeader().getString("leader"));

        agent.signal("STOP");
        Thread.sleep(Duration.ofSeconds(30));
        agent.signal("CONT");

        await().during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(agent.output()).doesNotContain("[Fault]"));
    }

    private void create(String mode) throws Exception {
        Path tls = root.resolve("tls");
        new Certificates().authority("ca").issue("ca", "agent", "EC", tls);
        Map<String, String> environment = new HashMap<>(AgentCluster.DEFAULT_VOTERS);
        environment.put("RINGRIFT_MEMBERSHIP_MODE", "swim");
        environment.put("RINGRIFT_CONSENSUS_MODE", mode);
        environment.put("RINGRIFT_BIND_ADDR", ADDRESS);
        environment.put("RINGRIFT_ADVERTISE_HOST", ADDRESS);
        environment.put("RINGRIFT_TLS_DIR", tls.toString());
        cluster = new AgentCluster(root, 3, environment).start();
        cluster.awaitRaft(cluster.agents());
    }

    private AgentProcess startTask(String mode) throws Exception {
        create(mode);
        for (AgentProcess agent : cluster.agents()) {
            RingRift client = RingRift.builder().url(agent.uri("").toString()).build();
            programs.add(client.leadership().grace(Duration.ZERO).start(leading -> starts.add(agent)));
        }
        await().atMost(AgentCluster.PATIENCE).until(() -> !starts.isEmpty());
        return starts.getFirst();
    }

    /** The requests wait in the leader's sockets, so it reads them before it has renewed its lease. */
    private void assertLeadsThroughPauses(AgentProcess leader, int pauses, long millis) throws Exception {
        long epoch = cluster.awaitLeader().getLong("epoch");
        StateClient client = new StateClient(leader);
        List<Callable<Boolean>> questions = List.of(
                () -> leader.get("/leader").orElseThrow().getBoolean("is_self"),
                () -> leader.code("GET", "/health/leader", "") == 200,
                () -> client.send("POST", "/leader/tasks/fenced-probe/renew", "{\"grace_ms\": 0}")
                        .json()
                        .getBoolean("is_self"));
        for (int pause = 0; pause < pauses; pause++) {
            leader.signal("STOP");
            List<Future<Boolean>> answers =
                    questions.stream().map(requests::submit).toList();
            Thread.sleep(millis);
            leader.signal("CONT");
            for (Future<Boolean> answer : answers) {
                assertThat(answer.get())
                        .as("whether it claims to lead after pause %d of %d", pause + 1, pauses)
                        .isTrue();
            }
        }
        assertThat(cluster.awaitLeader().getLong("epoch")).isEqualTo(epoch);
        assertThat(starts).containsExactly(leader);
    }

    private void awaitSuccessor(AgentProcess leader, Duration limit) {
        await().atMost(limit)
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        followers(leader).stream().anyMatch(agent -> agent.code("GET", "/health/leader", "") == 200));
    }

    private List<AgentProcess> followers(AgentProcess leader) {
        return cluster.agents().stream().filter(agent -> !agent.equals(leader)).toList();
    }
}
