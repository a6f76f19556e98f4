package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new template with {@code maxUnavailable} at stage 4. {@link ReleaseBench} measures how long that takes. */
@Tag("long")
@OnKubernetes
@Order(2)
class QuickReleaseIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @Test
    void allPodsAreReplacedWithNoFailedRequestAndNoLostKey(SharedRing shared) {
        RingRift ring = shared.at(4);
        Fleet.withClient(ring, client -> client.keys().put("kept", 42));
        ring.kubectl("create", "service", "clusterip", "web", "--tcp=8080").ok();
        var caller = new Caller(ring);
        Fleet.eventually("a first answer").until(() -> caller.log().contains("served"));
        int before = caller.log().size();

        ring.patch("""
                {updateStrategy: {maxUnavailable: 3, minReadySeconds: 1},
                 template: {metadata: {labels: {version: second}}}}""");
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(ring.pods())
                        .hasSize(SharedRing.PODS)
                        .allMatch(pod -> pod.getMetadata().getLabels().containsKey("version"), "new")
                        .allMatch(Readiness::isPodReady, "ready"));

        List<String> log = caller.log();
        assertThat(log.subList(before, log.size())).containsOnly("served");
        Fleet.withClient(
                ring,
                client -> assertThat(
                                client.keys().get("kept").orElseThrow().value().asInt())
                        .isEqualTo(42));
        ring.kubectl("delete", "pod", "caller", "--now", "--wait=false").ok();
    }
}
