package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster with all defaults starts at the stage that it asks for, and stays there if its resource is re-created. */
@Tag("long")
@OnKubernetes
@Order(6)
class StartIT {
    private static final String SPEC = "{stage: 4, replicas: 5, ephemeralState: true}";
    private static final List<String> PODS = List.of("new-0", "new-1", "new-2", "new-3", "new-4");
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static RingRift ring;

    @AfterAll
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Order(1)
    void fivePodsTakeWritesWithoutPassingThroughOtherStages(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(kubernetes, "start", "new", SPEC);

        await("a write through each pod")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> PODS.forEach(StartIT::writeThrough));

        ring.awaitReadyWith(PODS.size());
        assertThat(ring.column("STAGE")).isEqualTo("4");
        assertThat(ring.status().path("history").findValuesAsText("stage")).containsExactly("4");
    }

    @Test
    @Order(2)
    void aResourceThatIsDeletedWithoutItsPodsAndAppliedAgainResumes() {
        var lives = ring.lives();

        ring.kubectl("delete", "rrc", "new", "--cascade=orphan").ok();
        ring.apply(SPEC).ok();

        ring.awaitReadyWith(PODS.size());
        assertThat(ring.column("STAGE")).isEqualTo("4");
        assertThat(ring.status().path("history").findValuesAsText("reason")).containsExactly("StageResumed");
        assertThat(ring.lives()).isEqualTo(lives);
        try (var worker = ring.worker("new-4")) {
            // The client of these tests retries nothing, and a busy machine may elect at any time.
            await("what was written before")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> worker.client().keys().get("new-0").isPresent());
        }
    }

    @Test
    @Order(3)
    void theQueueIsBackFromStageZeroWithoutASoak() {
        var lives = ring.lives();
        ring.walkTo(0);

        ring.edit(4);
        long edited = System.nanoTime();
        await("a write")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> writeThrough("new-4"));
        System.out.printf("stage 0 -> 4 until a write: %.1f s%n", (System.nanoTime() - edited) / 1e9);

        ring.walkTo(4);
        assertThat(ring.lives()).isEqualTo(lives);
    }

    private static void writeThrough(String pod) {
        // A port-forward to a pod that does not run yet may hang.
        assertThat(ring.pod(pod).getStatus().getPhase()).isEqualTo("Running");
        try (var worker = ring.worker(pod)) {
            worker.client().keys().put(pod, "written");
        }
    }
}
