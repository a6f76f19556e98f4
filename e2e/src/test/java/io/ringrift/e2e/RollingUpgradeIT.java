package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.NewWork;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A cluster of the last release at stage 4 gets this version's operator, and then its agents, pod by pod. */
@OnKubernetes
@Order(9)
class RollingUpgradeIT {
    private static final int PODS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static RingRift ring;

    @AfterAll
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void theOperatorsUpgradeRestartsNothingAndTheAgentsUpgradeKeepsTheState(Kubernetes kubernetes, Release release)
            throws IOException {
        release.replaceWith(Released.last());
        ring = RingRift.of(
                kubernetes,
                "rolling-upgrade",
                "old",
                "{stage: 0, replicas: 3, storage: {size: 1Gi}, rollout: {soak: 0s, verify: 1s, steps: ['100%']}}");
        ring.awaitReadyWith(PODS);
        ring.walkTo(4);
        String waiting;
        try (var worker = ring.worker("old-0")) {
            // The client of these tests retries nothing, and a busy machine may elect at any time.
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> worker.client().keys().put("kept", "value") > 0);
            waiting = await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(
                            () -> worker.client()
                                    .work()
                                    .submit(NewWork.of("later"))
                                    .id(),
                            Objects::nonNull);
        }
        var lives = ring.lives();

        release.upgradeFromReleased();
        ring.awaitReconciliation();
        ring.awaitReadyWith(PODS);
        assertThat(ring.lives()).isEqualTo(lives);

        ring.replaceAgents();
        ring.awaitReadyWith(PODS);
        assertThat(ring.column("STAGE")).isEqualTo("4");
        try (var worker = ring.worker("old-1")) {
            var client = worker.client();
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                assertThat(client.keys().get("kept").orElseThrow().value().asText())
                        .isEqualTo("value");
                assertThat(client.work().get(waiting).status()).isEqualTo("pending");
                assertThat(client.keys().put("written", "afterwards")).isPositive();
            });
        }
    }
}
