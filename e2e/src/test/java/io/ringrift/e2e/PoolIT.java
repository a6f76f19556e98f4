package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.client.NewWork;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A pool of GPU workers goes from 0 to 4 to 0 pods, and no fault costs one of its items, which have one attempt. */
@Tag("long")
@OnKubernetes
@Order(4)
class PoolIT {
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final String ASKED = "fleet-0";
    private static final String GPU = "example.com/gpu";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** The first four occupy the pool, and the others wait for them. */
    private static final List<String> ITEMS =
            List.of("long-0", "medium-0", "medium-1", "medium-2", "short-0", "short-1", "short-2", "short-3");

    /** An item runs until there is a key named like its id without the number, so no step depends on timing. */
    private static final String UNTIL_RELEASED = """
            until wget -qO /dev/null "$RINGRIFT_URL/kv/${id%-*}" 2>/dev/null; do
              post "/work/$id/heartbeat" "{$claim}" >/dev/null
              sleep 2 & wait
            done""";

    /** The slow profiles keep a loaded machine from declaring a member dead, which would cost its item. */
    private static final String CLUSTER = """
            {stage: 4, replicas: 3, ephemeralState: true, membership: {profile: low-bandwidth}, consensus: {profile: throttled},
             rollout: {soak: 0s, verify: 1s, steps: ["100%"]}, agent: {resources: {requests: {cpu: 50m}}}}""";

    private static final String POOL = """
            {apiVersion: ringrift.io/v1alpha1, kind: RingRiftPool, metadata: {name: gpu}, spec: {
              cluster: fleet, scaling: {workTypes: [train], max: 4, idleFor: 5s},
              template: {spec: {containers: [{%s, resources: {limits: {"%s": 1}}}]}}}}
            """.formatted(ShellWorker.container(UNTIL_RELEASED), GPU);

    /** The namespace of the previous test may still be terminating. */
    private final String namespace = "pool-" + TESTS.incrementAndGet();

    private Kubernetes kubernetes;
    private Release release;
    private RingRift cluster;

    @BeforeEach
    void apply(Kubernetes given, Release installed) {
        kubernetes = given;
        release = installed;
        kubernetes.assumeFaults();
        cluster = RingRift.of(kubernetes, namespace, "fleet", CLUSTER);
        kubernetes.kubectlWith(POOL, "apply", "-n", namespace, "-f", "-").ok();
        cluster.walkTo(4);
        cluster.awaitReadyWith(3);
        awaitStatus("conditions[?(@.type==\"Ready\")].status", "True");
    }

    @AfterEach
    void remove() {
        if (cluster != null) {
            cluster.close();
            offerGpus(null);
            // The pool's finalizer needs the operator, which a later test uninstalls.
            cluster.kubectl("delete", "rrp", "gpu", "--ignore-not-found", "--timeout=90s");
        }
    }

    @Test
    void growsWhileWorkWaitsAndShrinksToZero() {
        submitItems();
        offerGpus(2);
        awaitStatus("busy", "4");

        for (String key : List.of("short", "medium", "long")) {
            withClient(client -> client.keys().put(key, true));
        }

        ShellWorker.assertEachRanOnce(cluster, ASKED, ITEMS.size(), PATIENCE);
        eventually("no pods").until(cluster::poolPods, List::isEmpty);
    }

    @Test
    void followsTheQueueWhileOperatorAndLeaderAreKilledAndTheStageGoesDownAndUp() {
        assertThat(cluster.poolPods()).isEmpty();
        scalesOutOnceThereAreGpus();
        keepsItsWorkWhileTheStageGoesDownAndUp();
        scalesInAroundTheBusyPod();

        withClient(client -> client.keys().put("long", true));
        ShellWorker.assertEachRanOnce(cluster, ASKED, ITEMS.size(), PATIENCE);
        eventually("no pods").until(cluster::poolPods, List::isEmpty);
    }

    private void submitItems() {
        for (String id : ITEMS) {
            NewWork work = NewWork.of("train").id(id).maxAttempts(1).heartbeat(Duration.ofSeconds(60));
            withClient(client -> client.work().submit(work));
        }
    }

    private void scalesOutOnceThereAreGpus() {
        submitItems();
        eventually("the first pod").until(() -> !cluster.poolPods().isEmpty());
        release.kill();
        awaitStatus("conditions[?(@.type==\"Degraded\")].reason", "Unschedulable");
        awaitStatus("replicas", "4");
        List<String> unscheduled = names(cluster.poolPods());

        offerGpus(2);
        killLeader();

        awaitStatus("busy", "4");
        awaitStatus("readyReplicas", "4");
        assertThat(names(cluster.poolPods())).hasSize(4).isEqualTo(unscheduled);
    }

    private void keepsItsWorkWhileTheStageGoesDownAndUp() {
        Map<String, String> lives = RingRift.lives(cluster.poolPods());

        cluster.walkTo(0);
        awaitPoolAgentsIn("bully");
        cluster.walkTo(4);
        awaitPoolAgentsIn("raft");

        assertThat(RingRift.lives(cluster.poolPods())).isEqualTo(lives);
    }

    private void scalesInAroundTheBusyPod() {
        String busy = eventually("the holder of the long item")
                .until(
                        () -> cluster.agent(ASKED, "/work/long-0")
                                .path("claimed_by")
                                .asText(),
                        pod -> pod.startsWith("gpu-"));
        assumingThat(
                Files.exists(Tools.project("target/kubectl-ringrift")),
                () -> assertThat(kubernetes
                                .plugin("cordon", busy, "-n", namespace)
                                .ok())
                        .contains("holds long-0"));
        withClient(client -> client.keys().put("short", true));
        withClient(client -> client.keys().put("medium", true));
        awaitStatus("desiredReplicas", "1");

        release.kill();
        killLeader();

        eventually("only the busy pod").until(() -> names(cluster.poolPods()), List.of(busy)::equals);
    }

    /** Returns once its agent has started again and the cluster has a leader of a later epoch. */
    private void killLeader() {
        long epoch = cluster.epoch();
        Pod leader = cluster.pod(eventually("a leader").until(cluster::leader, name -> name != null));
        Faults faults = kubernetes.assumeFaults();
        try {
            faults.kill(leader);
        } finally {
            faults.resume(leader);
        }
        eventually("the next leader").until(() -> cluster.epoch() > epoch);
        eventually("the killed agent")
                .until(() -> cluster.agent(leader.getMetadata().getName(), "/status")
                        .at("/leader/id")
                        .isTextual());
        cluster.awaitReadyWith(3);
    }

    private void awaitPoolAgentsIn(String mode) {
        for (String pod : names(cluster.poolPods())) {
            eventually(pod + " in mode " + mode)
                    .until(
                            () -> cluster.agent(pod, "/status")
                                    .at("/swim_raft/consensus_mode")
                                    .asText(),
                            mode::equals);
        }
    }

    private void awaitStatus(String field, String wanted) {
        eventually(field)
                .until(
                        () -> cluster.kubectl("get", "rrp", "gpu", "-o", "jsonpath={.status." + field + "}")
                                .ok(),
                        wanted::equals);
    }

    /** Advertises an extended resource on every node, as a device plugin would; null withdraws it. */
    private void offerGpus(Integer count) {
        String gpus = "{\"%s\": %s}".formatted(GPU, count == null ? "null" : "\"" + count + "\"");
        String patch = "{\"status\": {\"capacity\": %s, \"allocatable\": %s}}".formatted(gpus, gpus);
        for (Node node : kubernetes.client().nodes().list().getItems()) {
            kubernetes
                    .kubectl(
                            "patch",
                            "node",
                            node.getMetadata().getName(),
                            "--subresource=status",
                            "--type=merge",
                            "-p",
                            patch)
                    .ok();
        }
    }

    /** The request must be repeatable, because the client itself retries nothing. */
    private void withClient(Consumer<io.ringrift.client.RingRift> request) {
        eventually("an answer").untilAsserted(() -> {
            try (Worker worker = cluster.worker(ASKED)) {
                request.accept(worker.client());
            }
        });
    }

    private static List<String> names(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName()).sorted().toList();
    }

    private static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }
}
