package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The way back under work, on three members without volumes and a pool. */
@Tag("long")
@OnKubernetes
@Order(4)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuspensionIT {
    private static final String TEMPLATE = "template: {spec: {containers: [{" + Fleet.WORKER + "}]}}";
    private static final int WORKERS = 4;
    private static final List<String> ITEMS =
            IntStream.range(0, 2 * WORKERS).mapToObj(item -> "job-" + item).toList();

    private Kubernetes kubernetes;
    private Fleet fleet;
    private RingRift cluster;

    @BeforeAll
    void apply(Kubernetes given, Release installed) {
        kubernetes = given;
        assumeTrue(kubernetes.faults().isPresent(), "only a cluster that e2e/kube made is ours to drain");
        fleet = new Fleet(
                kubernetes,
                "suspension",
                "work: {holdDrains: true, finishWithin: 1h, protect: true}, rollout: {verify: 1s},"
                        + " agent: {resources: {requests: {cpu: 50m}}}, " + TEMPLATE,
                "replicas: 1, " + TEMPLATE);
        cluster = fleet.cluster;
        fleet.awaitRolledOut();
    }

    @AfterAll
    void remove() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @Test
    @Order(1)
    void aNewTemplateAndADrainAtStageZeroCostNothing() {
        ITEMS.forEach(id -> fleet.submit(NewWork.of("train").id(id).maxAttempts(1)));
        ITEMS.subList(0, WORKERS).forEach(fleet::runnerOf);
        var members = cluster.lives();
        var pool = RingRift.lives(cluster.poolPods());
        String node = cluster.poolPods().getFirst().getSpec().getNodeName();

        cluster.patch("{stage: 0, ephemeralState: false, template: {metadata: {labels: {version: second}}}}");
        eventually("who was busy")
                .until(() -> cluster.status().at("/suspension/busy").size() == WORKERS);
        eventually("what waits")
                .until(() -> cluster.kubectl("get", "rrc", "-o", "wide").ok().contains("4 pending, 4 running"));
        awaitMessage("PodsUpdated", "spec.consensus.shadow");
        try {
            Command.Result drain = kubernetes.kubectl(
                    "drain",
                    node,
                    "--delete-emptydir-data",
                    "--force",
                    "--timeout=4s",
                    "--pod-selector=app.kubernetes.io/managed-by=ringrift-operator");
            assertThat(drain.err()).contains("disruption budget");
            eventually("the pool's held drain")
                    .untilAsserted(
                            () -> assertThat(cluster.kubectl("get", "rrp").ok()).contains("DrainHeld"));
        } finally {
            kubernetes.kubectl("uncordon", node).ok();
        }
        eventually("protected pods")
                .untilAsserted(() -> assertThat(cluster.pods())
                        .allMatch(
                                pod -> pod.getMetadata().getAnnotations().containsKey("karpenter.sh/do-not-disrupt")));
        assertThat(cluster.lives()).isEqualTo(members);
        assertThat(RingRift.lives(cluster.poolPods())).isEqualTo(pool);

        // The template is taken back once the queue is on, because other tests cover that roll.
        cluster.edit(4);
        awaitCondition("QueueSuspended", "False");
        cluster.patch("{ephemeralState: true, template: {metadata: {labels: {version: null}}}}");
        ITEMS.forEach(fleet::release);

        ShellWorker.assertEachRanOnce(cluster, cluster.leader(), ITEMS.size(), Duration.ofMinutes(2));
        assertThat(fleet.events("WorkInterrupted") + fleet.events("DataLoss")).isEmpty();
    }

    @Test
    @Order(2)
    void theShadowCarriesTheStateThroughARoll(Release release) {
        fleet.awaitRolledOut();
        Map<String, String> before = uids();

        cluster.patch("{stage: 2, ephemeralState: false}");
        eventually("the voters' answer")
                .until(() -> cluster.status().at("/suspension/busyKnown").asBoolean());
        release.kill();
        cluster.patch("{template: {metadata: {labels: {version: third}}}}");
        awaitMessage("PodsUpdated", "spec.consensus.shadow");
        assertThat(uids()).isEqualTo(before);
        assertThat(before.keySet()).noneMatch(cluster::evict);

        cluster.patch("{consensus: {shadow: true}}");
        eventually("three new pods")
                .atMost(Duration.ofMinutes(4))
                .until(() -> uids().size() == 3 && uids().values().stream().noneMatch(before::containsValue));
        fleet.awaitRolledOut();
        cluster.patch("{stage: 4, consensus: {shadow: false}}");
        awaitCondition("QueueSuspended", "False");

        ShellWorker.assertEachRanOnce(cluster, cluster.leader(), ITEMS.size(), Duration.ofMinutes(1));
        assertThat(cluster.condition("DataLoss").path("status").asText()).isEqualTo("False");
    }

    @Test
    @Order(3)
    void podsThatAreDeletedByHandAreReportedAsALossAtOnce() {
        fleet.awaitRolledOut();
        cluster.patch("{consensus: {mode: bully}}");
        awaitMessage("QueueSuspended", "spec.consensus.mode is bully");

        cluster.kubectl("delete", "pod", "fleet-1", "fleet-2", "--wait=false").ok();
        awaitMessage("DataLoss", "left only at fleet-0");

        cluster.patch("{consensus: {mode: null, recoveryGeneration: 1}}");
        awaitCondition("QueueSuspended", "False");
        ShellWorker.assertEachRanOnce(cluster, "fleet-0", ITEMS.size(), Duration.ofMinutes(1));
    }

    private void awaitCondition(String type, String status) {
        awaitField(type, "status", status);
    }

    private void awaitMessage(String type, String words) {
        awaitField(type, "message", words);
    }

    private void awaitField(String type, String field, String words) {
        eventually(type + " with " + words).untilAsserted(() -> {
            JsonNode condition = cluster.condition(type);
            assertThat(condition.path(field).asText()).as("%s", condition).contains(words);
        });
    }

    private Map<String, String> uids() {
        return cluster.pods().stream()
                .map(Pod::getMetadata)
                .collect(Collectors.toMap(pod -> pod.getName(), pod -> pod.getUid()));
    }
}
