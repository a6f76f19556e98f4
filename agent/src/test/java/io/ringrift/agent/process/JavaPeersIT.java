package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.Peer;
import io.ringrift.client.RingRift;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's {@code peers()} at real agents. */
class JavaPeersIT {
    private static final Map<String, String> SWIM = Map.of("RINGRIFT_MEMBERSHIP_MODE", "swim");
    private static final Duration PATIENCE = AgentCluster.PATIENCE;
    private static final Duration QUICKLY = Duration.ofSeconds(2);
    private static final Duration TOLERATED_PAUSE = Duration.ofSeconds(2);

    /** Follows in this JVM, and keeps every list. */
    private static final class Follower implements AutoCloseable {
        private final List<List<Peer>> lists = new CopyOnWriteArrayList<>();
        private final Stream<List<Peer>> stream;

        Follower(AgentProcess agent) {
            stream = RingRift.builder().url(agent.uri("").toString()).build().peers();
            Thread.ofVirtual().start(() -> stream.forEach(lists::add));
        }

        void sees(Duration within, String... names) {
            await().atMost(within).untilAsserted(() -> {
                assertThat(lists).isNotEmpty();
                assertThat(lists.getLast()).extracting(Peer::nodeId).containsExactly(names);
            });
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    /** Follows in a JVM that can be frozen and killed. */
    static final class Program {
        private Program() {}

        public static void main(String[] url) {
            RingRift.builder().url(url).build().peers().forEach(System.out::println);
        }
    }

    @Test
    void aPodIsAPeerWhileItsProgramFollowsAndItsAgentRuns(@TempDir Path root) {
        try (AgentCluster cluster = new AgentCluster(root, 2, SWIM).start();
                Follower other = new Follower(cluster.agent("n-0"))) {
            other.sees(PATIENCE, "n-0");
            try (Follower own = new Follower(cluster.agent("n-1"))) {
                own.sees(PATIENCE, "n-0", "n-1");
                assertThat(own.lists)
                        .contains(List.of(new Peer("n-0", "127.0.0.1", false), new Peer("n-1", "127.0.0.1", true)));

                cluster.agent("n-1").kill();
                own.sees(PATIENCE);
                cluster.agent("n-1").start();
                own.sees(PATIENCE, "n-0", "n-1");
                other.sees(PATIENCE, "n-0", "n-1");
            }
            other.sees(PATIENCE, "n-0");
        }
    }

    @Tag("long")
    @Tag("alone")
    @Test
    void theOthersKnowInTimeAndAPauseChangesNothing(@TempDir Path root) throws Exception {
        try (AgentCluster cluster = new AgentCluster(root, 3, SWIM).start();
                Follower other = new Follower(cluster.agent("n-0"))) {
            AgentProcess agent = cluster.agent("n-1");
            SwimCluster.awaitOneView(cluster.agents());
            freezeAndKillAProgram(agent, other);
            try (Follower own = new Follower(agent)) {
                other.sees(QUICKLY, "n-0", "n-1");
                own.sees(QUICKLY, "n-0", "n-1");
                pause(agent.pid(), own, other);

                agent.signal("STOP");
                other.sees(PATIENCE, "n-0");
                own.sees(Duration.ofSeconds(1));
                agent.signal("CONT");
                own.sees(PATIENCE, "n-0", "n-1");
                other.sees(PATIENCE, "n-0", "n-1");
            }
            other.sees(QUICKLY, "n-0");
        }
    }

    private static void freezeAndKillAProgram(AgentProcess agent, Follower other) throws Exception {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        agent.uri("").toString())
                .start();
        try {
            other.sees(PATIENCE, "n-0", "n-1");
            pause(program.pid(), other);
            signal("STOP", program.pid());
            other.sees(Duration.ofSeconds(8), "n-0");
            signal("CONT", program.pid());
            other.sees(QUICKLY, "n-0", "n-1");
        } finally {
            program.destroyForcibly();
        }
        other.sees(QUICKLY, "n-0");
    }

    private static void pause(long pid, Follower... unaffected) throws Exception {
        List<Integer> before = Stream.of(unaffected).map(it -> it.lists.size()).toList();
        signal("STOP", pid);
        Thread.sleep(TOLERATED_PAUSE);
        signal("CONT", pid);
        await().during(Duration.ofSeconds(4))
                .untilAsserted(() ->
                        assertThat(unaffected).extracting(it -> it.lists.size()).isEqualTo(before));
    }

    private static void signal(String name, long pid) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }
}
