package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Five workers with items of a minute and a single attempt: neither a new template nor a scale-in costs an item. */
@Tag("long")
@OnKubernetes
@Order(4)
class BusyWorkersIT {
    private static final int WORKERS = 5;

    /** Three rounds of items, on fewer workers while some are cordoned or replaced. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static RingRift cluster;

    @BeforeAll
    static void apply(Kubernetes kubernetes, Release release) {
        cluster = RingRift.of(kubernetes, "busy", "busy", spec(WORKERS, "first"));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> cluster.status().path("stage").asInt() == 4
                        && cluster.status().path("phase").asText().equals("Stable"));
        cluster.awaitReadyWith(WORKERS);
    }

    @AfterAll
    static void remove() {
        cluster.close();
    }

    @Test
    @Order(1)
    void aNewTemplateRunsEachItemExactlyOnce() {
        keepAllBusy("roll", 3 * WORKERS);
        Set<String> before = uids();
        await("the autoscalers' annotations")
                .atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> assertThat(cluster.pods())
                        .allSatisfy(pod -> assertThat(pod.getMetadata().getAnnotations())
                                .containsEntry("karpenter.sh/do-not-disrupt", "true")
                                .containsEntry("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")));

        cluster.apply(spec(WORKERS, "second")).ok();

        awaitMessage("busy-[0-4] may finish work item roll-[0-9]+ until 20");
        await("five new pods")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Collections.disjoint(uids(), before));
        cluster.awaitReadyWith(WORKERS);
        ShellWorker.assertEachRanOnce(cluster, "busy-0", 3 * WORKERS, PATIENCE);
    }

    @Test
    @Order(2)
    void aScaleInLetsItsPodsFinish() {
        keepAllBusy("shrink", WORKERS);

        cluster.apply(spec(3, "second")).ok();

        awaitMessage("Scaling in: busy-4 may finish work item shrink-[0-9]+ until 20");
        await("three pods")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cluster.pods().size() == 3);
        ShellWorker.assertEachRanOnce(cluster, "busy-0", 4 * WORKERS, PATIENCE);
    }

    /** The slow profiles keep a loaded machine from declaring a member dead, which would cost its item. */
    private static String spec(int replicas, String version) {
        return """
                {stage: 4, replicas: %d, ephemeralState: true, work: {finishWithin: 5m, protect: true},
                 membership: {profile: low-bandwidth}, consensus: {profile: throttled},
                 rollout: {soak: 0s, verify: 1s, steps: ["100%%"]}, agent: {resources: {requests: {cpu: 50m}}},
                 template: {metadata: {labels: {version: %s}}, spec: {
                   containers: [{%s}]}}}
                """.formatted(replicas, version, ShellWorker.container("sleep 60 & wait"));
    }

    private static void keepAllBusy(String prefix, int items) {
        await("no cordons")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        cluster.agent("busy-0", "/members/work").get("nodes").isEmpty());
        try (var submitter = cluster.worker("busy-0")) {
            for (int item = 0; item < items; item++) {
                // The shell worker sends no heartbeats.
                NewWork work = NewWork.of("minute").heartbeat(PATIENCE).maxAttempts(1);
                submitter.client().work().submit(work.id(prefix + "-" + item));
            }
        }
        await("every worker busy")
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> stats().path("running").asInt() == WORKERS);
    }

    private static void awaitMessage(String pattern) {
        await().atMost(Duration.ofSeconds(50))
                .untilAsserted(() -> assertThat(
                                cluster.condition("PodsUpdated").path("message").asText())
                        .containsPattern(pattern));
    }

    private static JsonNode stats() {
        return cluster.agent("busy-0", "/work/stats");
    }

    private static Set<String> uids() {
        return cluster.pods().stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
    }
}
