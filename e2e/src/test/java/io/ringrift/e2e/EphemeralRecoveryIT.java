package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster without volumes loses two of its three pods, and gets its leader back without a person. */
@Tag("long")
@OnKubernetes
class EphemeralRecoveryIT {
    @Test
    void theLastLogIsRecoveredAndTheEpochRises(Kubernetes kubernetes) {
        Faults faults = kubernetes.assumeFaults();
        try (var ring = RingRift.of(
                kubernetes, "ephemeral-recovery", "spot", "{stage: 4, replicas: 3, ephemeralState: true}")) {
            ring.awaitReadyWith(3);
            String survivor = ring.leader();
            try (var worker = ring.worker(survivor)) {
                eventually("a write").untilAsserted(() -> worker.client().keys().put("kept", "written"));
            }
            eventually("the recorded state")
                    .until(() -> ring.status().at("/replicatedState/heldSince").isTextual());
            long epoch = ring.epoch();

            // Voters that get a SIGTERM would leave the group first, and no majority would be lost.
            List<Pod> lost = ring.pods().stream()
                    .filter(pod -> !pod.getMetadata().getName().equals(survivor))
                    .toList();
            lost.forEach(faults::kill);
            ring.kubectl(
                            "delete",
                            "pod",
                            "--force",
                            "--grace-period=0",
                            "--selector=ringrift.io/cluster=spot",
                            "--field-selector=metadata.name!=" + survivor)
                    .ok();
            lost.forEach(faults::resume);

            eventually("the recovery")
                    .until(() ->
                            ring.condition("DataLoss").path("reason").asText().equals("StateRecovered"));
            ring.awaitReadyWith(3);
            assertThat(ring.epoch()).isGreaterThan(epoch);
            eventually("the Event")
                    .untilAsserted(
                            () -> assertThat(ring.kubectl("get", "events", "--field-selector=reason=DataRecovered")
                                            .ok())
                                    .contains("recovered from"));
            try (var worker = ring.worker(survivor)) {
                eventually("the key")
                        .until(() -> worker.client().keys().get("kept").isPresent());
            }
        }
    }

    private static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }
}
