package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java tasks that see the stop, and sleep once more before they clean up. All have the default grace of 5 s. */
class LeadOvertimeIT {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path root;

    @Tag("long")
    @Test
    void closingWaitsForACleanUpWheneverItBegins() {
        try (AgentCluster cluster = new AgentCluster(root, 1, Map.of()).start()) {
            AgentProcess leader = leaderOf(cluster);
            List<Task> tasks = List.of(
                    new Task(leader, Duration.ZERO, Duration.ofMillis(3500)),
                    new Task(leader, Duration.ofMillis(3500), Duration.ofSeconds(3)),
                    new Task(leader, HOUR, Duration.ofSeconds(4)));
            tasks.forEach(Task::awaitStart);

            List<CompletableFuture<Boolean>> saved = tasks.stream()
                    .map(task -> CompletableFuture.supplyAsync(task::close, Thread::startVirtualThread))
                    .toList();

            assertThat(saved).extracting(CompletableFuture::join).containsExactly(true, true, true);
        }
    }

    @Test
    void afterAHandoverTheOvertimeEndsBeforeTheSuccessorStarts() {
        try (AgentCluster cluster = new AgentCluster(root, 2, Map.of()).start()) {
            AgentProcess leader = leaderOf(cluster);
            AgentProcess next = cluster.agent(leader.nodeId().equals("n-0") ? "n-1" : "n-0");
            Task quick = new Task(leader, HOUR, Duration.ofMillis(1500));
            Task endless = new Task(leader, HOUR, HOUR);
            Task successor = new Task(next, Duration.ZERO, Duration.ZERO);
            try {
                quick.awaitStart();
                endless.awaitStart();

                leader.code("POST", "/leader/transfer", "{\"to\": \"" + next.nodeId() + "\"}");

                successor.awaitStart();
                assertThat(quick.saved).isCompletedWithValue(true);
                assertThat(endless.saved).isCompletedWithValue(false);
            } finally {
                List.of(quick, endless, successor).forEach(Task::close);
            }
        }
    }

    private static AgentProcess leaderOf(AgentCluster cluster) {
        return cluster.agent(cluster.awaitLeader().getString("leader"));
    }

    private static final class Task {
        private final CompletableFuture<Void> began = new CompletableFuture<>();
        private final CompletableFuture<Boolean> saved = new CompletableFuture<>();
        private final Leadership leadership;

        Task(AgentProcess agent, Duration sleep, Duration cleanUp) {
            RingRift client = RingRift.builder().url(agent.uri("").toString()).build();
            leadership = client.leadership().start(cluster -> {
                try {
                    while (!cluster.isStopping()) {
                        began.complete(null);
                        while (!cluster.isStopping()) {
                            LockSupport.parkNanos(10_000_000);
                        }
                        Thread.sleep(sleep);
                    }
                } finally {
                    save(cleanUp);
                }
            });
        }

        private void save(Duration time) {
            try {
                Thread.sleep(time);
                saved.complete(true);
            } catch (InterruptedException cut) {
                saved.complete(false);
            }
        }

        void awaitStart() {
            assertThat(began).succeedsWithin(AgentCluster.PATIENCE);
        }

        /** Returns whether the clean-up was complete when the leadership had closed. */
        boolean close() {
            leadership.close();
            return saved.getNow(false);
        }
    }
}
