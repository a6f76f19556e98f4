package io.ringrift.agent.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.process.AgentProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A {@link StaleLeader} answers no read. The first argument is a directory. Start it by {@code unshare --net}. */
final class StaleLeaderRun {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final List<String> READS = List.of(
            "/kv/successor",
            "/kv",
            "/kv-changes",
            "/work/item",
            "/work/item?wait_seconds=1",
            "/work",
            "/work?order=newest",
            "/work/stats",
            "/work/stats?by=type",
            "/jobs");

    private StaleLeaderRun() {}

    public static void main(String[] arguments) throws Exception {
        try (Namespaces networks = new Namespaces(3);
                HistoryCluster cluster = new HistoryCluster(Path.of(arguments[0]), 3, networks, Versions.current())) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            // The cut must be complete before the followers elect, also on a busy machine.
            cluster.agents().forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_PROFILE", "patient")));
            HistoryTls.enable(cluster.agents());
            cluster.start();
            await().atMost(PATIENCE).until(cluster::isWhole);
            AgentProcess leader = await().atMost(PATIENCE)
                    .until(cluster::leader, Optional::isPresent)
                    .orElseThrow();
            StateClient client;
            try (StaleLeader stale = new StaleLeader(cluster, networks, leader)) {
                client = stale.client();
                stale.awaitSuccessor();
                assertThat(stale.claimsToLead()).as("the old lease still holds").isTrue();
                assertStatus(client.once("GET", "/kv/successor?consistency=stale", ""), 404);
                assertThat(answers(stale)).as("answers of the replaced leader").isEmpty();
            }
            assertStatus(client.untilAnswered("/kv/successor"), 200);
        }
    }

    private static Map<String, Outcome> answers(StaleLeader stale) {
        Map<String, Outcome> answers = new ConcurrentHashMap<>();
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            READS.forEach(path ->
                    readers.execute(() -> answers.put(path, stale.client().once("GET", path, ""))));
        }
        assertThat(answers).hasSameSizeAs(READS);
        answers.values().removeIf(outcome -> !(outcome instanceof Outcome.Answered));
        return answers;
    }

    private static void assertStatus(Outcome outcome, int status) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.Answered.class,
                        answer -> assertThat(answer.status()).isEqualTo(status));
    }
}
