package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** kubectl drain under jobs that cannot save, on three members that vote and on the three pods of a pool. */
@OnKubernetes
@Order(4)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class NodeDrainIT {
    private static final String TEMPLATE = "template: {spec: {containers: [{" + Fleet.WORKER + "}]}}";
    private static final int WORKERS = 6;

    private final List<String> running = new ArrayList<>();
    private Kubernetes kubernetes;
    private List<String> nodes;
    private Fleet fleet;
    private int submitted;

    @BeforeAll
    void apply(Kubernetes given, Release installed) {
        kubernetes = given;
        assumeTrue(kubernetes.faults().isPresent(), "only a cluster that e2e/kube made is ours to drain");
        nodes = kubernetes.client().nodes().list().getItems().stream()
                .map(node -> node.getMetadata().getName())
                .toList();
        fleet = new Fleet(
                kubernetes,
                "node-drain",
                "work: {holdDrains: true, finishWithin: 1h, protect: true}, " + TEMPLATE,
                "scaling: {workTypes: [train], min: 3, max: 3}, " + TEMPLATE);
        fleet.awaitRolledOut();
    }

    @AfterEach
    void restoreNodes() {
        for (String node : nodes) {
            kubernetes.kubectl("uncordon", node).ok();
            kubernetes.kubectl("taint", "node", node, "karpenter.sh/disrupted-");
            kubernetes.kubectl("label", "node", node, "karpenter.sh/capacity-type-");
        }
    }

    @AfterAll
    void remove() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @Test
    @Order(0)
    void aDrainWaitsForTheJobsOnItsNode() {
        occupyAllWorkers();

        drainWhileJobsFinish(nodeOfAPoolPod());

        List.copyOf(running).forEach(this::finish);
        ShellWorker.assertEachRanOnce(fleet.cluster, "fleet-0", submitted, Duration.ofMinutes(2));
        assertThat(fleet.events("WorkInterrupted")).isEmpty();
    }

    @Test
    @Order(1)
    void allNodesAreDrainedInTurnAndEveryJobRunsOnce() {
        for (String node : nodes) {
            occupyAllWorkers();
            drainWhileJobsFinish(node);
        }
        List.copyOf(running).forEach(this::finish);
        ShellWorker.assertEachRanOnce(fleet.cluster, "fleet-0", submitted, Duration.ofMinutes(2));
        assertThat(fleet.events("WorkInterrupted")).isEmpty();
        eventually("idle pool pods that the cluster autoscaler may move")
                .until(() -> fleet.cluster.poolPods().stream()
                        .allMatch(pod -> "true"
                                .equals(pod.getMetadata()
                                        .getAnnotations()
                                        .get("cluster-autoscaler.kubernetes.io/safe-to-evict"))));
    }

    @Test
    @Order(2)
    void karpentersDrainWaitsForJobsUnlessTheNodeIsSpot() {
        occupyAllWorkers();
        String node = nodeOfAPoolPod();
        List<String> warned = itemsOn(node);
        kubernetes
                .kubectl("taint", "node", node, "karpenter.sh/disrupted:NoSchedule")
                .ok();
        awaitInStatus(warned);
        warned.forEach(this::awaitCordonOfItsPod);
        assertThat(warned)
                .map(fleet::runnerOf)
                .allMatch(pod -> !pod.isMarkedForDeletion()
                        && pod.getMetadata().getAnnotations().containsKey("karpenter.sh/do-not-disrupt"));
        assertThat(fleet.events("WorkInterrupted")).isEmpty();

        kubernetes
                .kubectl("label", "node", node, "karpenter.sh/capacity-type=spot")
                .ok();
        awaitInterruptionOf(warned);
    }

    @Test
    @Order(3)
    void aDrainEndsAtTheDeadlineEvenUnderABudgetThatKubernetesCannotCompute() {
        occupyAllWorkers();
        fleet.cluster
                .kubectl("create", "pdb", "mine", "--selector=ringrift.io/pool=gpu", "--max-unavailable=1")
                .ok();
        fleet.cluster
                .kubectl(
                        "patch",
                        "rrc",
                        "fleet",
                        "--type=merge",
                        "-p",
                        "{\"spec\":{\"work\":{\"finishWithin\":\"10s\"}}}")
                .ok();
        eventually("the warning").until(() -> fleet.events("BudgetConflict").contains("minAvailable"));
        eventually("no second budget")
                .until(() -> fleet.cluster.kubectl("get", "pdb", "gpu.pool").exit() != 0);

        String node = nodeOfAPoolPod();
        List<String> overdue = itemsOn(node);
        drain(node).join().ok();
        awaitInterruptionOf(overdue);
    }

    @Test
    @Order(4)
    void podsOfAPoolThatIsDeletedInTheForegroundKeepTheirController() {
        fleet.cluster
                .kubectl(
                        "patch",
                        "rrc",
                        "fleet",
                        "--type=merge",
                        "-p",
                        "{\"spec\":{\"work\":{\"finishWithin\":\"1h\"}}}")
                .ok();
        // Only the pool matters here. After the drains, a member may be moved to another node for minutes.
        submitForAllWorkers();
        eventually("a busy pool").until(() -> fleet.pool().at("/status/busy").asInt() == 3);
        fleet.cluster
                .kubectl("delete", "rrp", "gpu", "--cascade=foreground", "--wait=false")
                .ok();
        eventually("the garbage collector")
                .until(() -> !fleet.pool().at("/metadata/finalizers").toString().contains("foregroundDeletion"));
        eventually("a controller")
                .untilAsserted(() -> assertThat(fleet.cluster.poolPods())
                        .hasSize(3)
                        .allMatch(pod -> pod.getMetadata().getOwnerReferences().stream()
                                .anyMatch(owner -> Boolean.TRUE.equals(owner.getController()))));
        List.copyOf(running).forEach(this::finish);
        eventually("no pods").until(fleet.cluster::poolPods, List::isEmpty);
    }

    private void drainWhileJobsFinish(String node) {
        List<String> awaited = itemsOn(node);
        CompletableFuture<Command.Result> drain = drain(node);
        awaitInStatus(awaited);
        assertThat(drain.isDone() && !awaited.isEmpty()).isFalse();

        // Work that is waiting must not go to the pods of this node when they become idle.
        if (!awaited.isEmpty()) {
            awaited.forEach(this::awaitCordonOfItsPod);
            submit();
        }
        awaited.forEach(this::finish);
        drain.join().ok();
        kubernetes.kubectl("uncordon", node).ok();
        fleet.cluster.awaitReadyWith(3);
    }

    private void awaitInStatus(List<String> awaited) {
        eventually("the work in the status")
                .untilAsserted(() -> assertThat(
                                draining().map(pod -> pod.path("work").asText()))
                        .containsAll(awaited));
        assertThat(draining().filter(pod -> pod.has("work"))).allMatch(pod -> pod.has("deadline"));
    }

    private void submitForAllWorkers() {
        while (running.size() < WORKERS) {
            submit();
        }
    }

    /** Returns once every pod runs an item, and a budget keeps it. */
    private void occupyAllWorkers() {
        submitForAllWorkers();
        eventually("busy pods")
                .until(() -> running.stream()
                                .map(fleet::runnerOf)
                                .filter(pod -> !pod.isMarkedForDeletion()
                                        && pod.getMetadata()
                                                .getAnnotations()
                                                .containsKey("karpenter.sh/do-not-disrupt"))
                                .count()
                        == WORKERS);
    }

    /** The status lists a pod as soon as it is to leave, which may be before its cordon is written. */
    private void awaitCordonOfItsPod(String id) {
        String path = "/members/" + fleet.runnerOf(id).getMetadata().getName() + "/cordon";
        eventually("a cordon")
                .until(() -> fleet.cluster
                        .agent(fleet.cluster.leader(), path)
                        .path("cordoned")
                        .asBoolean());
    }

    private void submit() {
        String id = "job-" + submitted++;
        fleet.submit(NewWork.of("train").id(id).maxAttempts(1));
        running.add(id);
    }

    private void finish(String id) {
        fleet.release(id);
        running.remove(id);
    }

    private List<String> itemsOn(String node) {
        return running.stream()
                .filter(id -> fleet.runnerOf(id).getSpec().getNodeName().equals(node))
                .toList();
    }

    private String nodeOfAPoolPod() {
        return fleet.cluster.poolPods().getFirst().getSpec().getNodeName();
    }

    private Stream<JsonNode> draining() {
        return Stream.of(
                        fleet.cluster.status().at("/work/draining"),
                        fleet.pool().at("/status/draining"))
                .flatMap(JsonNode::valueStream)
                .filter(pod -> pod.path("reason").asText().equals("NodeDrain"));
    }

    private void awaitInterruptionOf(List<String> items) {
        eventually("an Event for each item")
                .untilAsserted(() -> assertThat(fleet.events("WorkInterrupted")).contains(items));
    }

    private CompletableFuture<Command.Result> drain(String node) {
        return CompletableFuture.supplyAsync(
                () -> kubernetes.kubectl("drain", node, "--delete-emptydir-data", "--force", "--timeout=170s"),
                Thread::startVirtualThread);
    }
}
