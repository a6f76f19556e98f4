package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.NewWork;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three voters with state in emptyDirs get volumes. */
@OnKubernetes
@Order(4)
@Tag("long")
class AddedStorageIT {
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
    void theStateMovesOntoTheVolumesAndThenOutlivesAllPods(Kubernetes kubernetes, Release release) throws IOException {
        ring = RingRift.of(kubernetes, "added-storage", "late", "{stage: 4, replicas: 3, ephemeralState: true}");
        ring.awaitReadyWith(PODS);
        try (var worker = ring.worker("late-0")) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> worker.client().keys().put("kept", "value") > 0);
            worker.client().work().submit(NewWork.of("later").id("waiting"));
        }

        ring.apply("{stage: 4, replicas: 3, storage: {size: 256Mi}}").ok();

        await("every pod has a volume")
                .atMost(Duration.ofMinutes(4))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> isTrue("DataDurable") && isTrue("PodsUpdated") && isTrue("VolumesCurrent"));
        ring.awaitReadyWith(PODS);
        assertStateAtEveryMember();

        ring.kubectl("delete", "pods", "-l", "ringrift.io/cluster=late").ok();
        ring.awaitReadyWith(PODS);
        assertStateAtEveryMember();
        assertThat(isTrue("DataLoss")).isFalse();
    }

    private static boolean isTrue(String condition) {
        return ring.condition(condition).path("status").asText().equals("True");
    }

    private static void assertStateAtEveryMember() {
        for (int ordinal = 0; ordinal < PODS; ordinal++) {
            String pod = "late-" + ordinal;
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                try (var worker = ring.worker(pod)) {
                    var client = worker.client();
                    assertThat(client.keys().get("kept").orElseThrow().value().asText())
                            .isEqualTo("value");
                    assertThat(client.work().get("waiting").status()).isEqualTo("pending");
                    assertThat(client.keys().put("written", pod)).isPositive();
                }
            });
        }
    }
}
