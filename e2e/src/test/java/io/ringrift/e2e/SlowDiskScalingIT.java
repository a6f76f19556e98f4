package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow syncs keep each change of voters uncommitted for long enough that the next step can meet it. */
@OnKubernetes
@Order(5)
@Tag("long")
class SlowDiskScalingIT {
    private static final String NAME = "ring";
    private static final int ROUNDS = Integer.getInteger("ringrift.scaling.rounds", 20);
    private static final Duration SYNC = Duration.ofMillis(50);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Test
    void stagesAndSizesChangeUnderSteadyWrites(Kubernetes kubernetes, Release release) {
        kubernetes.loadImage("slow-agent");
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> runs = Stream.of(true, false)
                    .<Future<?>>map(volumes -> threads.submit(() -> run(kubernetes, volumes)))
                    .toList();
            assertThat(runs).allSatisfy(run -> assertThat(run).succeedsWithin(Duration.ofMinutes(40)));
        }
    }

    private static void run(Kubernetes kubernetes, boolean volumes) {
        String spec = "{stage: 0, replicas: 3, agent: {image: '%s'}, %s rollout: {soak: 0s, verify: 1s}}"
                .formatted(Release.image("slow-agent"), volumes ? "storage: {size: 1Gi}," : "ephemeralState: true,");
        try (RingRift ring = RingRift.of(kubernetes, volumes ? "slow-volumes" : "slow-emptydirs", NAME, spec)) {
            ring.awaitReadyWith(3);
            ring.walkTo(4);
            try (var writer = new KeyWriter(ring.worker(NAME + "-0"))) {
                assertThat(writer.takeLongestWait()).as("the disks are slow").isGreaterThanOrEqualTo(SYNC);
                for (int round = 1; round <= ROUNDS; round++) {
                    scale(ring, 1, writer);
                    scale(ring, 3, writer);
                }
                ring.walkTo(0);
                ring.walkTo(4);
                writer.awaitKey();
                assertThat(writer.lost())
                        .as("the lost keys of %s", ring.fullName())
                        .isEmpty();
                System.out.printf("%s kept all %d keys%n", ring.fullName(), writer.acknowledged());
            }
            assertThat(ring.status().path("history").findValuesAsText("result")).containsOnly("Succeeded");
            assertThat(ring.kubectl(
                                    "get",
                                    "events",
                                    "--field-selector=type=Warning,involvedObject.kind=RingRiftCluster")
                            .ok())
                    .doesNotContain("DataLoss", "RolledBack", "RolloutFailed");
        }
    }

    private static void scale(RingRift ring, int replicas, KeyWriter writer) {
        ring.kubectl("scale", "rrc/" + NAME, "--replicas=" + replicas).ok();
        await(ring.fullName() + " has " + replicas + " pods, which all vote")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    JsonNode status = ring.status();
                    assertThat(status.path("phase").asText()).as("%s", status).isEqualTo("Stable");
                    assertThat(status.at("/consensus/voters")).as("%s", status).hasSize(replicas);
                    assertThat(ring.pods()).hasSize(replicas);
                });
        Duration waited = writer.takeLongestWait();
        System.out.printf("%s, to %d pods: a write waited %d ms%n", ring.fullName(), replicas, waited.toMillis());
        assertThat(waited).as("the longest wait in %s", ring.fullName()).isLessThanOrEqualTo(LONGEST_WAIT);
    }
}
