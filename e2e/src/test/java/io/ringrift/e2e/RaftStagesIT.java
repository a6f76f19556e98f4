package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** At stage 4, pods are deleted and evicted while somebody works. */
@Tag("long")
@OnKubernetes
@Order(5)
class RaftStagesIT {

    private static final List<String> PODS = List.of("raft-0", "raft-1", "raft-2", "raft-3", "raft-4");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** A follower that votes in nothing: what it is asked goes on to the leader. */
    private static final String ASKED = "raft-4";

    private static RingRift ring;

    @BeforeAll
    static void apply(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(
                kubernetes,
                "raft",
                "raft",
                "{stage: 0, replicas: 5, ephemeralState: true, rollout: {soak: 0s, verify: 1s, steps: [\"1\", \"100%\"]},"
                        + " agent: {resources: {requests: {cpu: 50m}}}}");
        ring.awaitReadyWith(PODS.size());
        ring.walkTo(4);
    }

    @AfterAll
    static void remove() {
        ring.close();
    }

    @Test
    @Order(2)
    void whoWorksSeesNoErrorWhenTheLeadersPodIsDeleted() throws Exception {
        String before = ring.leader();
        long epoch = ring.epoch();
        try (var worker = ring.worker(ASKED).start()) {
            await().atMost(PATIENCE).until(() -> worker.completed().size() >= 5);
            ring.kubectl("delete", "pod", before, "--wait=false").ok();
            long deleted = System.nanoTime();
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(50))
                    .untilAsserted(() -> assertThat(ring.column("LEADER"))
                            .startsWith("raft-")
                            .isNotEqualTo(before));
            System.out.printf(
                    "leader's pod deleted -> another in kubectl get rrc: %.1f s%n",
                    (System.nanoTime() - deleted) / 1e9);
            assertThat(ring.epoch()).isGreaterThan(epoch);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(ring.behind("raft-leader")).containsExactly(ring.leader()));
            int done = worker.completed().size();
            ring.awaitReadyWith(PODS.size());
            await().atMost(PATIENCE).until(() -> worker.completed().size() > done + 5);
            worker.end();
            assertThat(worker.errors()).isEmpty();
            assertThat(worker.completed()).doesNotHaveDuplicates();
            assertThat(new HashSet<>(worker.completed())).isEqualTo(new HashSet<>(worker.added()));
        }
    }

    /** What `kubectl drain` does for one node after the other, as fast as the budget allows. */
    @Test
    @Order(4)
    void whoWorksSeesNoErrorWhileEachVoterIsEvictedInTurn() {
        try (var worker = ring.worker(ASKED).start()) {
            await().atMost(PATIENCE).until(() -> worker.completed().size() >= 5);
            for (JsonNode voter : ring.status().at("/consensus/voters")) {
                String uid = ring.pod(voter.asText()).getMetadata().getUid();
                await("the budget lets " + voter.asText() + " go")
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(500))
                        .until(() -> ring.evict(voter.asText()));
                await("another pod of that name")
                        .atMost(PATIENCE)
                        .until(() -> ring.pods().stream()
                                .anyMatch(pod -> pod.getMetadata().getName().equals(voter.asText())
                                        && !pod.getMetadata().getUid().equals(uid)));
            }
            ring.awaitReadyWith(PODS.size());
            worker.end();
            assertThat(worker.errors()).isEmpty();
            assertThat(new HashSet<>(worker.completed())).isEqualTo(new HashSet<>(worker.added()));
        }
    }

    /** Its first line says that the Service was reached, each further one that it was not. */
    private static final String CALLS =
            "call() { wget -q -O /dev/null http://plain-leader:8770/leader 2>/dev/null; }; until call; do sleep 0.1; done; echo reached; while :; do call || date; done";

    /** Tagged because it judges how soon nodes hear of a Service's change, which takes them long where tests share their processors. */
    @Test
    @Order(5)
    void theLeadersServiceRefusesNobodyWhileLeadersAreEvicted() {
        RingRift plain = ring.beside(
                "plain", "{stage: 0, replicas: 3, security: {tls: false}, consensus: {mode: raft, profile: steady}}");
        plain.awaitReadyWith(3);
        ring.kubectl("run", "caller", "--image=" + Release.image("helper"), "--command", "--", "sh", "-c", CALLS)
                .ok();
        await("it calls")
                .atMost(PATIENCE)
                .until(() -> ring.kubectl("logs", "caller").out().equals("reached\n"));
        for (int eviction = 0; eviction < 3; eviction++) {
            String leader = plain.leader();
            await("the budget lets " + leader + " go")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> plain.evict(leader));
            await("another leads")
                    .atMost(PATIENCE)
                    .until(() -> plain.leader() != null && !leader.equals(plain.leader()));
            plain.awaitReadyWith(3);
        }
        assertThat(ring.kubectl("logs", "caller").ok()).isEqualTo("reached\n");
    }
}
