package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster is scaled to zero and back, with its stage, keys and Secrets. */
@Tag("long")
@OnKubernetes
@Order(5)
class StopIT {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String SPEC = "{rollout: {verify: 1s}, agent: {resources: {requests: {cpu: 50m}}}, %s}";
    private static final String VOLUMES = "storage: {size: 1Gi}";

    @Test
    void threeVotersStopAndOneStartsWithTheirKeys(Kubernetes kubernetes, Release release) {
        try (RingRift ring = RingRift.of(kubernetes, "stop", "ring", SPEC.formatted("stage: 4, " + VOLUMES))) {
            ring.awaitReadyWith(3);
            String secrets = secrets(ring);
            long epoch = ring.epoch();
            try (var writer = new KeyWriter(ring.worker("ring-0"))) {
                writer.awaitKey();
                scale(ring, 0);
                awaitStop(ring);
                start(ring, 1);
                writer.awaitKey();
                assertThat(writer.lost()).isEmpty();
            }
            assertThat(secrets(ring).equals(secrets))
                    .as("the Secrets are unchanged")
                    .isTrue();
            assertThat(ring.epoch()).isGreaterThan(epoch);
        }
    }

    @Test
    void aStateWithoutVolumesIsGivenUpOrGetsVolumes(Kubernetes kubernetes, Release release) {
        try (RingRift ring = RingRift.of(
                kubernetes, "stop-blocked", "ring", SPEC.formatted("stage: 3, replicas: 0, ephemeralState: true"))) {
            awaitStop(ring);
            start(ring, 4);
            var fences = new Fences(ring, "ring-0");
            assertThat(fences.awaitRise()).as("a new cluster's first token").isOne();
            try (var writer = new KeyWriter(ring.worker("ring-0"))) {
                writer.awaitKey();
                block(ring);
                ring.patch("{ephemeralState: true}");
            }
            // The start meets the old pods while they end.
            await().atMost(PATIENCE).until(() -> ring.statefulSet().getSpec().getReplicas() == 0);
            start(ring, 3);
            scale(ring, 0);
            awaitStop(ring);
            start(ring, 3);
            fences.awaitRise();

            try (var writer = new KeyWriter(ring.worker("ring-0"))) {
                writer.awaitKey();
                block(ring);
                ring.apply(SPEC.formatted("stage: 3, replicas: 0, " + VOLUMES)).ok();
                awaitStop(ring);
                start(ring, 3);
                writer.awaitKey();
                assertThat(writer.lost()).isEmpty();
                fences.awaitRise();
            }
        }
    }

    private static void block(RingRift ring) {
        ring.patch("{ephemeralState: false}");
        scale(ring, 0);
        await().atMost(PATIENCE)
                .until(() -> ring.condition("Stalled").path("message").asText().contains("add spec.storage")
                        && ring.pods().size() == 3);
    }

    private static void awaitStop(RingRift ring) {
        awaitComplete(ring, 0);
        assertThat(ring.condition("Ready").path("reason").asText()).isEqualTo("ScaledToZero");
        assertThat(ring.condition("Degraded").path("status").asText()).isEqualTo("False");
    }

    private static void start(RingRift ring, int replicas) {
        scale(ring, replicas);
        awaitComplete(ring, replicas);
        assertThat(ring.kubectl("get", "events", "--field-selector=involvedObject.kind=RingRiftCluster")
                        .ok())
                .doesNotContain("DataLoss", "RollbackStarted");
    }

    private static void awaitComplete(RingRift ring, int replicas) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            JsonNode status = ring.status();
            assertThat(List.of(
                            status.at("/summary/rollout").asText(),
                            status.at("/summary/ready").asText()))
                    .as("%s", status)
                    .containsExactly("Complete", replicas + "/" + replicas);
            assertThat(ring.pods()).hasSize(replicas);
        });
    }

    private static void scale(RingRift ring, int replicas) {
        ring.kubectl("scale", "rrc/ring", "--replicas=" + replicas).ok();
    }

    private static String secrets(RingRift ring) {
        return ring.kubectl("get", "secrets", "-o=jsonpath={.items[*].data}").ok();
    }
}
