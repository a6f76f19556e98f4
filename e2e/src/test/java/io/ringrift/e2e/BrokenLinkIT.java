package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A relay keeps a member working, but hides its broken link neither from people nor from the gates. */
@Tag("long")
@OnKubernetes
@Order(5)
class BrokenLinkIT {
    private static final String NAME = "relay";
    private static final String MEMBER = "relay-3";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** With this profile a busy machine does not move the leader away from the broken link. */
    private static final String SPEC =
            "{stage: 3, replicas: 4, ephemeralState: true, consensus: {profile: throttled}, rollout: {soak: 0s, verify: 1s}}";

    @Test
    void theLinkIsBypassedAndNamedAndTheNextStageWaits(Kubernetes kubernetes, Release release) {
        Faults faults = kubernetes.assumeFaults();
        try (RingRift ring = RingRift.of(kubernetes, NAME, NAME, SPEC)) {
            ring.awaitReadyWith(4);
            String leader = ring.leader();
            String link = MEMBER + " cannot reach " + leader;

            faults.blockTcp(ring.pod(MEMBER), 8770, ring.pod(leader));
            // The client of these tests retries nothing, and a request can time out on a busy machine.
            Fleet.eventually("a relayed write").untilAsserted(() -> {
                try (Worker worker = ring.worker(MEMBER)) {
                    worker.client().keys().put("relayed", 42);
                }
            });
            assertThat(ring.agent(leader, "/kv/relayed").path("value").asInt()).isEqualTo(42);

            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(ring.kubectl("get", "events", "--field-selector=reason=FaultDetected")
                                            .ok())
                                    .contains(link));
            assertThat(kubernetes.plugin("why", MEMBER, "-n", NAME).out()).contains(link);
            assertThat(kubernetes.plugin("doctor", "-n", NAME).out()).contains(link);
            assertThat(kubernetes.forwardedText(NAME, MEMBER, 8770, "/metrics"))
                    .containsPattern("ringrift_fault\\{.*peer=\"" + leader + "\".*} 1");

            ring.edit(4);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(ring.condition("Progressing")
                                    .path("message")
                                    .asText())
                            .contains("tage 4", link));
            assertThat(ring.status().path("stage").asInt()).isEqualTo(3);

            faults.heal(ring.pod(MEMBER));
            ring.walkTo(4);
            assertThat(ring.condition("FaultFree").path("status").asText()).isEqualTo("True");
        }
    }
}
