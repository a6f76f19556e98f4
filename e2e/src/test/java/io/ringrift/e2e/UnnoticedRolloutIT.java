package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Five members with the README's leader go to stage 4, back to 0 and up again, and nobody notices. It needs fresh pods. */
@OnKubernetes
@Order(0)
class UnnoticedRolloutIT {
    private static final String NAMESPACE = SharedRing.NAMESPACE;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void theFunctionStartsOnceAndNeverPauses(Kubernetes kubernetes, Release release, SharedRing shared) {
        RingRift ring = shared.ring();
        ring.awaitReadyWith(SharedRing.PODS);
        // At stage 0, members that started at different times may meet only at their next poll.
        ring.kubectl("wait", "--for=condition=Converged", "--timeout=1m", "rrc/ring")
                .ok();
        // A first leader whose workload starts late is asked to hand over, so there may be two elections by now.
        String leader = awaitRunningLeader(ring);
        await().atMost(PATIENCE).until(() -> ring.behind("ring-leader").equals(List.of(leader)));
        List<String> elections = elections(operatorLog(kubernetes, release, ring));
        assertThat(elections).last().asString().contains("Member " + leader + " leads");
        assertThat(kubernetes
                        .plugin("stage", "ring", "4", "--dry-run", "-n", NAMESPACE)
                        .out())
                .contains("they outlast a pause of 0.5 s")
                .doesNotContain("handover");

        var labelled = new Changes<Pod>();
        var endpoints = new Changes<EndpointSlice>();
        var pods = kubernetes.client().pods().inNamespace(NAMESPACE);
        var slices = kubernetes.client().discovery().v1().endpointSlices().inNamespace(NAMESPACE);
        try (var _ = pods.withLabel("ringrift.io/role", "leader")
                        .withResourceVersion(pods.list().getMetadata().getResourceVersion())
                        .watch(labelled);
                var _ = slices.withLabel("kubernetes.io/service-name", "ring-leader")
                        .withResourceVersion(slices.list().getMetadata().getResourceVersion())
                        .watch(endpoints)) {
            goUpDownAndUpWithAClaim(kubernetes, ring);
            assertThat(awaitRunningLeader(ring)).isEqualTo(leader);
            // This proves that the watch works.
            ring.kubectl("annotate", "pod", leader, "example.com/watched=yes").ok();
            await().until(() -> labelled.seen.contains("MODIFIED " + leader));
        }

        assertThat(labelled.seen).isSubsetOf("MODIFIED " + leader);
        assertThat(endpoints.seen).isEmpty();
        assertRanWithoutPause(log(ring, leader, "app"));
        assertQuietPods(ring, leader);
        List<String> logged = operatorLog(kubernetes, release, ring);
        assertThat(logged).noneMatch(line -> line.contains("WARN") || line.contains("ERROR"));
        assertThat(elections(logged)).isEqualTo(elections);
    }

    private static void goUpDownAndUpWithAClaim(Kubernetes kubernetes, RingRift ring) {
        var lives = ring.lives();
        long epoch = ring.epoch();
        changeStage(kubernetes, ring, 4);
        assertStatusShowsRaft(ring, epoch);
        try (var nonVoter = ring.worker("ring-4")) {
            var work = nonVoter.client().work();
            work.submit(NewWork.of("later").id("kept").heartbeat(Duration.ZERO));
            var claimed = work.claim(List.of("later"), 1, Duration.ZERO).getFirst();
            assertThat(claimed.id()).isEqualTo("kept");

            changeStage(kubernetes, ring, 0);
            changeStage(kubernetes, ring, 4);

            var kept = work.get("kept");
            assertThat(kept.status()).isEqualTo("claimed");
            assertThat(kept.claimedBy()).contains("ring-4");
            work.start(claimed);
            work.complete(claimed, null);
        }
        assertThat(ring.lives()).isEqualTo(lives);
    }

    private static void assertStatusShowsRaft(RingRift ring, long earlierEpoch) {
        assertThat(ring.column("STAGE")).isEqualTo("4");
        assertThat(ring.column("MEMBERSHIP")).isEqualTo("swim");
        assertThat(ring.column("CONSENSUS")).isEqualTo("raft");
        await().atMost(PATIENCE).untilAsserted(() -> {
            JsonNode consensus = ring.status().path("consensus");
            assertThat(consensus.path("source").asText()).isEqualTo("raft");
            assertThat(consensus.path("voters")).hasSize(3);
            assertThat(consensus.path("fallbackActive").asBoolean(true)).isFalse();
            assertThat(ring.epoch()).isGreaterThan(earlierEpoch);
        });
    }

    private static void awaitAgreement(RingRift ring, String protocol) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            var leaders = ring.lives().keySet().stream().map(pod -> {
                JsonNode status = ring.agent(pod, "/status");
                assertThat(status.at("/swim_raft/consensus_mode").asText())
                        .as(pod)
                        .isEqualTo(protocol);
                assertThat(status.at("/leader/source").asText()).as(pod).isEqualTo(protocol);
                return status.at("/leader/id") + " " + status.at("/leader/epoch");
            });
            assertThat(leaders.distinct()).hasSize(1);
        });
    }

    private static void changeStage(Kubernetes kubernetes, RingRift ring, int stage) {
        String leader = ring.leader();
        Instant began = Instant.now();
        String printed = kubernetes
                .plugin("stage", "ring", "" + stage, "--wait", "--timeout=3m", "-n", NAMESPACE)
                .ok();
        System.out.println(
                printed + "It took " + Duration.between(began, Instant.now()).toMillis() + " ms.");
        assertThat(printed.lines().filter(line -> line.startsWith("stage ")))
                .doesNotHaveDuplicates()
                .noneMatch(line -> line.contains(": "));
        awaitAgreement(ring, stage == 4 ? "raft" : "bully");
        assertThat(ring.leader()).isEqualTo(leader);
    }

    private static String awaitRunningLeader(RingRift ring) {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        ring::leader,
                        leader -> leader != null && log(ring, leader, "app").contains("leading " + ring.epoch() + " "));
    }

    private static void assertRanWithoutPause(String log) {
        assertThat(log.lines().filter(line -> !line.startsWith("leading ")))
                .containsOnlyOnce("started")
                .noneMatch(line -> line.contains("WARN") || line.contains("Lost leadership"));
        List<String[]> ticks = log.lines()
                .filter(line -> line.startsWith("leading "))
                .map(line -> line.split(" ", -1))
                .toList();
        assertThat(ticks.stream().map(tick -> Long.valueOf(tick[1])).distinct())
                .hasSize(4)
                .isSorted();
        for (int i = 1; i < ticks.size(); i++) {
            double pause = Double.parseDouble(ticks.get(i)[2]) - Double.parseDouble(ticks.get(i - 1)[2]);
            assertThat(pause).as("a pause in epoch %s", ticks.get(i)[1]).isLessThan(1);
        }
    }

    private static void assertQuietPods(RingRift ring, String leader) {
        for (String pod : ring.lives().keySet()) {
            assertThat(log(ring, pod, "ringrift-agent")).as(pod).doesNotContain("WARN", "ERROR", "Picked up", "[aot]");
            if (!pod.equals(leader)) {
                assertThat(log(ring, pod, "app")).as(pod).doesNotContain("started", "WARN");
            }
        }
    }

    /** The operator logs every Event. Whether the voters can be spread depends on the test's nodes. */
    private static List<String> operatorLog(Kubernetes kubernetes, Release release, RingRift ring) {
        return release.pods().stream()
                .flatMap(
                        pod -> kubernetes.client().pods().resource(pod).getLog().lines())
                .filter(line -> line.contains(ring.fullName()) && !line.contains("VotersShare"))
                // The API server refuses a new kind as an owner until it has read its own discovery again.
                .filter(line -> !line.contains("cannot find RESTMapping"))
                .toList();
    }

    private static List<String> elections(List<String> log) {
        return log.stream().filter(line -> line.contains("LeaderElected")).toList();
    }

    private static String log(RingRift ring, String pod, String container) {
        return ring.kubectl("logs", pod, "-c", container).ok();
    }

    /** A watch sees a flicker that polling would miss. */
    private static final class Changes<T extends HasMetadata> implements Watcher<T> {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @Override
        public void eventReceived(Action action, T object) {
            seen.add(action + " " + object.getMetadata().getName());
        }

        @Override
        public void onClose(WatcherException cause) {
            seen.add("The watch broke: " + cause);
        }
    }
}
