package io.ringrift.e2e;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;

/** A cluster at stage 4 and its pool {@code gpu}, whose work items run until the test releases them. */
final class Fleet implements AutoCloseable {
    /** An item's id says what it does: fill the volume {@code scratch}, kill its container, or wait for its key. */
    static final String WORKER = ShellWorker.container("""
            case $id in
              fill*) dd if=/dev/zero of=/scratch/file bs=1M count=30 ;;
              crash*) exit 3 ;;
            esac
            until wget -qO /dev/null "$RINGRIFT_URL/kv/$id" 2>/dev/null; do
              post "/work/$id/heartbeat" "{$claim}" >/dev/null
              sleep 2 & wait
            done""");

    final RingRift cluster;

    /** Both specs are fields in YAML's flow style. */
    Fleet(Kubernetes kubernetes, String namespace, String clusterSpec, String poolSpec) {
        cluster = RingRift.of(
                kubernetes, namespace, "fleet", "{stage: 4, replicas: 3, ephemeralState: true, " + clusterSpec + "}");
        String pool =
                "{apiVersion: ringrift.io/v1alpha1, kind: RingRiftPool, metadata: {name: gpu}, spec: {cluster: fleet, "
                        + poolSpec + "}}";
        kubernetes.kubectlWith(pool, "apply", "-n", namespace, "-f", "-").ok();
    }

    void awaitRolledOut() {
        cluster.kubectl("wait", "--for=condition=RolledOut", "rrc/fleet", "rrp/gpu", "--timeout=170s")
                .ok();
    }

    void submit(NewWork work) {
        withClient(cluster, client -> client.work().submit(work.heartbeat(Duration.ofSeconds(60))));
    }

    void release(String id) {
        withClient(cluster, client -> client.keys().put(id, true));
    }

    JsonNode item(String id) {
        return eventually("work item " + id)
                .until(() -> cluster.agent(cluster.leader(), "/work/" + id), item -> item.has("status"));
    }

    JsonNode awaitItem(String id, String status) {
        return eventually(id + " " + status)
                .until(() -> item(id), item -> item.path("status").asText().equals(status));
    }

    /** Waits until the item runs, and returns its pod. */
    Pod runnerOf(String id) {
        return cluster.pod(awaitItem(id, "running").path("claimed_by").asText());
    }

    JsonNode pool() {
        return Serialization.unmarshal(
                cluster.kubectl("get", "rrp", "gpu", "-o", "json").ok(), JsonNode.class);
    }

    /** The messages of the namespace's Events with that reason. */
    String events(String reason) {
        return cluster.kubectl(
                        "get", "events", "--field-selector=reason=" + reason, "-o", "jsonpath={.items[*].message}")
                .ok();
    }

    static ConditionFactory eventually(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }

    /** The pool's finalizer needs the operator, which a later test uninstalls. */
    @Override
    public void close() {
        cluster.close();
        cluster.kubectl("delete", "rrp", "gpu", "--ignore-not-found", "--timeout=90s");
    }

    /** The request must be repeatable, because the client itself retries nothing. */
    static void withClient(RingRift cluster, Consumer<io.ringrift.client.RingRift> request) {
        eventually("an answer").untilAsserted(() -> {
            try (Worker worker = cluster.worker(cluster.leader())) {
                request.accept(worker.client());
            }
        });
    }
}
