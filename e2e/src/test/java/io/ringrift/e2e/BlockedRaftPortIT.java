package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stage 4 gives up the fallback, so it waits until every voter reaches every other one. */
@Tag("long")
@OnKubernetes
@Order(5)
class BlockedRaftPortIT {
    private static final int PORT = 4321;
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** With this profile a busy machine does not move the leader, on which the blocked pairs depend. */
    private static final String SPEC =
            "{stage: 3, replicas: 3, consensus: {profile: throttled}, rollout: {soak: 0s, verify: 1s}}";

    @Test
    void aBlockedPortHoldsTheStageAndTheBudgetUntilItIsOpen(Kubernetes kubernetes, Release release) {
        Faults faults = kubernetes.assumeFaults();
        try (RingRift ring = RingRift.of(kubernetes, "links", "links", SPEC)) {
            ring.awaitReadyWith(3);
            String leader = ring.leader();
            List<String> followers = Stream.of("links-0", "links-1", "links-2")
                    .filter(member -> !member.equals(leader))
                    .toList();
            String healthy = followers.getFirst();
            String cutOff = followers.getLast();

            faults.blockTcp(ring.pod(cutOff), PORT, ring.pod(healthy));
            awaitEvidence(ring, "from " + healthy + " to " + cutOff + ", from " + cutOff + " to " + healthy);
            ring.edit(4);
            awaitHeld(ring, "from " + healthy + " to " + cutOff);
            await().atMost(PATIENCE).until(() -> !ring.mayEvict(leader));

            faults.blockTcp(ring.pod(cutOff), PORT, ring.pod(leader));
            awaitHeld(ring, "from " + leader + " to " + cutOff);
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(ring.condition("VotersRunning").path("status").asText())
                        .isEqualTo("False");
                assertThat(ring.condition("Degraded").path("message").asText()).contains("TCP " + PORT, cutOff);
                assertThat(ring.agent(cutOff, "/raft/status").path("message").asText())
                        .contains("TCP " + PORT);
            });
            assertThat(ring.mayEvict(healthy)).isFalse();
            assertThat(ring.mayEvict(cutOff)).isTrue();
            assertThat(ring.status().path("stage").asInt()).isEqualTo(3);

            faults.heal(ring.pod(cutOff));
            ring.walkTo(4);
            await().atMost(PATIENCE).until(() -> ring.mayEvict(healthy));
            assertThat(ring.condition("VotersRunning").path("status").asText()).isEqualTo("True");
        }
    }

    private static void awaitEvidence(RingRift ring, String directions) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                ring.condition("VotersRunning").path("message").asText())
                        .contains("TCP " + PORT, directions));
    }

    private static void awaitHeld(RingRift ring, String direction) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(ring.status().findValuesAsText("message"))
                        .anySatisfy(message -> assertThat(message).contains("tage 4 waits", "TCP " + PORT, direction)));
    }
}
