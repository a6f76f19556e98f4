package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a soak and a forecast count on real pods, and what they do not. */
@Tag("long")
@OnKubernetes
@Order(4)
class SoakIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String SPEC =
            "{stage: 3, replicas: 3, rollout: {soak: 150s, verify: 1s}, agent: {resources: {requests: {cpu: 50m}}}}";

    private Faults faults;
    private RingRift ring;

    @Test
    void stallsCountButARollAndAnEvictionDoNot(Kubernetes kubernetes, Release release) {
        faults = kubernetes.assumeFaults();
        try (RingRift made = RingRift.of(kubernetes, "soak", "soak", SPEC)) {
            ring = made;
            ring.awaitReadyWith(3);
            failTheSoak();
            ring.kubectl("annotate", "rrc", "soak", "ringrift.io/rollout=abort").ok();
            await().atMost(PATIENCE)
                    .until(() -> ring.status().at("/rollout/failure").asText().contains("aborted"));
            rollAndEvict();
            forecast(kubernetes);
        }
    }

    private void failTheSoak() {
        ring.edit(4);
        stallTheLeaderUntil(
                () -> ring.condition("Soaked").path("status").asText().equals("False")
                        && ring.status().at("/rollout/soak/incidents").size() > 1);
        System.out.println(ring.condition("Soaked") + "\n" + ring.status().path("rollout"));
        assertThat(ring.status().path("stage").asInt()).isEqualTo(3);
        assertThat(ring.condition("Soaked").path("message").asText()).contains("The soak restarted");
    }

    private void rollAndEvict() {
        JsonNode before = awaitCalm();
        var lives = ring.lives();
        ring.kubectl("rollout", "restart", "statefulset/soak").ok();
        await().atMost(PATIENCE).until(() -> Collections.disjoint(ring.lives().values(), lives.values()));
        ring.awaitReadyWith(3);
        awaitCalm();
        String leader = awaitLeader();
        String life = ring.lives().get(leader);
        await().atMost(PATIENCE).until(() -> ring.evict(leader));
        await().atMost(PATIENCE).until(() -> !life.equals(ring.lives().getOrDefault(leader, life)));
        ring.awaitReadyWith(3);

        JsonNode after = awaitCalm();
        System.out.println(ring.condition("Soaked") + "\n" + after);
        assertThat(after.path("healthySince")).isEqualTo(before.path("healthySince"));
        assertThat(after.at("/soak/incidents")).isEqualTo(before.at("/soak/incidents"));
        assertThat(ring.status().path("stage").asInt()).isEqualTo(3);
    }

    private void forecast(Kubernetes kubernetes) {
        String shadows = "{\"spec\":{\"stage\":0,\"membership\":{\"shadow\":true},\"consensus\":{\"shadow\":true}}}";
        ring.kubectl("patch", "rrc", "soak", "--type=merge", "-p", shadows).ok();
        stallTheLeaderUntil(() ->
                ring.status().at("/rollout/forecast").findValuesAsText("kind").contains("declared-dead"));
        if (Files.exists(Tools.project("target/kubectl-ringrift"))) {
            String findings = kubernetes.plugin("doctor", "-n", "soak").out();
            System.out.println(
                    findings + kubernetes.plugin("status", "-n", "soak").out());
            assertThat(findings).contains("low-bandwidth");
        }
    }

    /** Freezes it for 7 s of every 15. */
    private void stallTheLeaderUntil(BooleanSupplier done) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(8))
                .until(() -> {
                    if (done.getAsBoolean()) {
                        return true;
                    }
                    faults.freeze(ring.pod(awaitLeader()), 7);
                    return false;
                });
    }

    private String awaitLeader() {
        return await().atMost(PATIENCE)
                .until(() -> ring.status().at("/consensus/leader").asText(""), leader -> !leader.isEmpty());
    }

    /** Returns the roll-out's status when all gates have held for a moment. */
    private JsonNode awaitCalm() {
        return await().atMost(PATIENCE)
                .during(Duration.ofSeconds(3))
                .until(
                        () -> ring.status().path("rollout"),
                        rollout -> rollout.has("healthySince")
                                && rollout.path("waitingFor").isEmpty());
    }
}
