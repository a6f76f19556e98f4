package io.ringrift.agent.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.process.AgentProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The leader of three agents gets a fault, and must be replaced and named. Needs root and a network of its own. */
final class FaultyLeaderRun {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private FaultyLeaderRun() {}

    /** Arguments: a directory, the stage, the fault, and the seconds within which another must lead. */
    public static void main(String[] arguments) {
        String fault = arguments[2];
        try (Namespaces networks = new Namespaces(3);
                HistoryCluster cluster = new HistoryCluster(Path.of(arguments[0]), 3, networks, Versions.current())) {
            cluster.stage(Integer.parseInt(arguments[1]));
            cluster.keepStageAtRestart();
            cluster.start();
            await("a settled cluster")
                    .atMost(PATIENCE)
                    .during(Duration.ofSeconds(2))
                    .until(() -> cluster.isWhole() && cluster.agents().stream().allMatch(FaultyLeaderRun::writes));
            AgentProcess faulty = await().atMost(PATIENCE)
                    .until(cluster::leader, Optional::isPresent)
                    .orElseThrow();
            List<AgentProcess> others =
                    cluster.agents().stream().filter(agent -> agent != faulty).toList();

            switch (fault) {
                case "slow" -> cluster.delaySyncs(faulty, Duration.ofMillis(700));
                case "hang" -> cluster.delaySyncs(faulty, SlowDisks.HANGING);
                case "loss" -> networks.lose(cluster.agents().indexOf(faulty), 30);
                default -> throw new IllegalArgumentException(fault + ": allowed are slow, hang and loss");
            }
            long began = System.nanoTime();
            // The other faults must be found in an idle cluster.
            await("another leader")
                    .atMost(PATIENCE)
                    .until(() -> (fault.equals("hang")
                                    || HistoryCluster.leader(others).isPresent())
                            && writes(others.getFirst()));
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            System.out.printf("%s: a write under another leader after %d ms%n", fault, took.toMillis());
            assertThat(took).isLessThan(Duration.ofSeconds(Long.parseLong(arguments[3])));
            awaitNamed(cluster, fault.equals("loss") ? "packet-loss" : "slow-disk", faulty.nodeId());
        }
    }

    private static void awaitNamed(HistoryCluster cluster, String kind, String member) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(cluster.agents()).anySatisfy(agent -> {
                    assertThat(agent.output()).containsPattern("\\[Fault].* " + member + " (is slow|loses packets)");
                    assertThat(agent.text("/status").orElse(""))
                            .contains("\"kind\":\"%s\",\"member\":\"%s\"".formatted(kind, member));
                    assertThat(agent.text("/metrics").orElse(""))
                            .contains("ringrift_fault{kind=\"%s\",member=\"%s\"".formatted(kind, member));
                }));
    }

    private static boolean writes(AgentProcess agent) {
        return agent.code(
                        "PUT",
                        "/kv/key",
                        "{\"value\": 1}",
                        "Authorization",
                        "Bearer " + HistoryCluster.TOKEN,
                        "Content-Type",
                        "application/json")
                == 200;
    }
}
