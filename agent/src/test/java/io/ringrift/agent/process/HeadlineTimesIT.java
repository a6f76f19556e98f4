package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guards the README's table by medians, with the default timeouts. {@code bench/run headlines} runs it alone. */
@Tag("long")
@Tag("alone")
class HeadlineTimesIT {
    private static final String ELECTED = "another leads";
    private static final String RUNS = "its function runs";
    private static final String GONE = "it is marked FAILED or LEFT";

    private final Random random = new Random(Long.getLong("ringrift.seed", 0));

    @TempDir
    private Path root;

    /** The limits are in seconds. */
    @ParameterizedTest
    @CsvSource({
        "4, KILL, 5, 1, 10, 0.8",
        "4, STOP, 5, 1, 10, 5",
        "4, TERM, 5, 1, 10, 5",
        "0, KILL, 3, 14, 23, 80",
        "0, STOP, 3, 14, 23, 80"
    })
    void aLostLeaderIsReplacedInTime(int stage, String signal, int rounds, double elected, double runs, double gone) {
        List<Map<String, Double>> times = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            try (var cluster = new AgentCluster(root.resolve("round-" + round), 3, defaultsAt(stage)).start()) {
                if (stage == 4) {
                    cluster.awaitRaft(cluster.agents());
                    SwimCluster.awaitSource(cluster.agents(), "swim");
                }
                times.add(loseLeader(cluster, signal));
            }
        }

        assertThat(Map.of(ELECTED, elected, RUNS, runs, GONE, gone)).allSatisfy((event, limit) -> {
            List<Double> sorted =
                    times.stream().map(round -> round.get(event)).sorted().toList();
            System.out.printf(
                    "stage %d, SIG%s, until %s: median %.2f s of %s%n",
                    stage, signal, event, sorted.get(rounds / 2), sorted);
            assertThat(sorted.get(rounds / 2))
                    .as("the median seconds until %s", event)
                    .isLessThan(limit);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void theFunctionOfAnEndedProgramRunsElsewhereInTime(int stage) {
        try (var cluster = new AgentCluster(root, 3, defaultsAt(stage)).start()) {
            Set<AgentProcess> running = ConcurrentHashMap.newKeySet();
            Map<AgentProcess, Leadership> programs = new HashMap<>();
            cluster.agents().forEach(agent -> programs.put(agent, lead(agent, running)));
            try {
                for (int round = 0; round < 2; round++) {
                    await().during(Duration.ofSeconds(3))
                            .atMost(AgentCluster.PATIENCE)
                            .until(() -> running.size() == 1);
                    AgentProcess leader = running.iterator().next();
                    long began = System.nanoTime();

                    // Without a release, the agent sees only the connection's end, as after a kill.
                    programs.get(leader).close();

                    await().atMost(Duration.ofSeconds(10))
                            .until(() -> running.size() == 1 && !running.contains(leader));
                    System.out.printf("stage %d, an ended program: %s%n", stage, SwimCluster.since(began));
                }
            } finally {
                programs.values().forEach(Leadership::close);
            }
        }
    }

    private static Map<String, String> defaultsAt(int stage) {
        Map<String, String> environment = new HashMap<>();
        if (stage == 4) {
            environment.putAll(AgentCluster.DEFAULT_VOTERS);
            environment.put("RINGRIFT_MEMBERSHIP_MODE", "swim");
        }
        // An empty value counts as unset, and so undoes the timeouts that other tests use.
        for (String key : List.of("HTTP_POLL_INTERVAL", "HTTP_SUSPECT_AFTER", "HTTP_FAILED_AFTER")) {
            environment.put("RINGRIFT_" + key, "");
        }
        return environment;
    }

    private Map<String, Double> loseLeader(AgentCluster cluster, String signal) {
        SwimCluster.awaitOneView(cluster.agents());
        Set<AgentProcess> running = ConcurrentHashMap.newKeySet();
        List<Leadership> programs =
                cluster.agents().stream().map(agent -> lead(agent, running)).toList();
        try {
            // The fault comes at a random time between two heartbeats, after SWIM has opened its connections.
            await().during(Duration.ofMillis(3000 + random.nextInt(4000)))
                    .atMost(AgentCluster.PATIENCE)
                    .until(() -> running.size() == 1);
            AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
            Map<String, Predicate<AgentProcess>> events = new LinkedHashMap<>();
            events.put(
                    ELECTED,
                    agent -> agent.get("/leader")
                            .filter(answer -> agent.nodeId().equals(answer.getString("leader")))
                            .isPresent());
            events.put(
                    GONE, agent -> !Set.of("ALIVE", "SUSPECTED").contains(SwimCluster.state(agent, leader.nodeId())));
            events.put(RUNS, running::contains);
            List<AgentProcess> others = cluster.agents().stream()
                    .filter(agent -> !agent.equals(leader))
                    .toList();
            Map<String, Double> times = new HashMap<>();

            long began = System.nanoTime();
            leader.signal(signal);
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval((count, previous) -> Duration.ofMillis(Math.clamp(count, 25, 200)))
                    .until(() -> {
                        events.forEach((event, happened) -> {
                            if (!times.containsKey(event) && others.stream().anyMatch(happened)) {
                                times.put(event, SwimCluster.since(began).toMillis() / 1000.0);
                            }
                        });
                        return times.size() == events.size();
                    });
            leader.kill();
            return times;
        } finally {
            programs.forEach(Leadership::close);
        }
    }

    private static Leadership lead(AgentProcess agent, Set<AgentProcess> running) {
        return RingRift.builder()
                .url(agent.uri("").toString())
                .build()
                .leadership()
                .start(client -> {
                    running.add(agent);
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        running.remove(agent);
                    }
                });
    }
}
