package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.testing.FakeQueue;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All voters run on one node and return to it. Nodes belong to no namespace, so this has an API server of its own. */
@Tag("long")
class VoterMovesIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private int edits;

    @Test
    void aMoveWaitsForTheJobAndIsNotRepeatedUntilTheNodesChange() {
        try (KubeApi api = KubeApi.start()) {
            api.installCrd();
            addNode(api, "free");
            String namespace = api.newNamespace();
            try (var cluster = new TestCluster(api.client(), namespace, "demo")) {
                FakeQueue queue = cluster.nodes.queue();
                queue.give("demo-2", "train-7");
                try (var _ = RunningOperator.in(api, namespace)) {
                    cluster.create("{stage: 0, replicas: 3, consensus: {mode: raft}, disruptionBudget: false}")
                            .run(3)
                            .nodes
                            .control(cluster.port);
                    await().atMost(PATIENCE).until(() -> queue.cordons().containsKey("demo-2"));
                    assertThat(reconciled(cluster).disruptions())
                            .singleElement()
                            .matches(pod -> pod.waitsFor().equals("Job"));
                    assertThat(cluster.nodes.replaced()).isEmpty();

                    queue.finish("demo-2");
                    await().atMost(PATIENCE)
                            .until(() -> cluster.nodes.replaced().size() == 1);
                    reconciled(cluster);
                }
                try (var _ = RunningOperator.withClock(
                        InstantSource.offset(InstantSource.system(), Duration.ofHours(2)), api, namespace)) {
                    assertThat(reconciled(cluster).disruptions()).isEmpty();
                }
                cluster.resource()
                        .subresource("status")
                        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": {\"placement\": null}}");
                try (var _ = RunningOperator.in(api, namespace)) {
                    assertThat(reconciled(cluster).disruptions())
                            .as("after an operator that recorded no moves")
                            .isEmpty();
                    assertThat(cluster.nodes.replaced()).containsExactly("demo-2");
                }
                addNode(api, "another");
                try (var _ = RunningOperator.in(api, namespace)) {
                    await().atMost(PATIENCE)
                            .until(() -> cluster.nodes.replaced().size() == 2);
                }
            }
        }
    }

    @Test
    void aVoterWithAVolumeStaysIfASpreadConstraintWouldRefuseItsReturn() {
        try (KubeApi api = KubeApi.start()) {
            api.installCrd();
            addNode(api, "node");
            addNode(api, "free");
            String namespace = api.newNamespace();
            try (var cluster = new TestCluster(api.client(), namespace, "demo");
                    var _ = RunningOperator.in(api, namespace)) {
                // The job keeps a proposed move visible in the status.
                cluster.nodes.queue().give("demo-2", "train-7");
                cluster.create("""
                                {stage: 0, replicas: 3, consensus: {mode: raft}, disruptionBudget: false,
                                 updateStrategy: {minReadySeconds: 0},
                                 template: {spec: {
                                   containers: [{name: app, image: app}],
                                   volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
                                   topologySpreadConstraints: [
                                     {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]}}}""");
                cluster.run(3).nodes.control(cluster.port);
                cluster.awaitStatus(
                        "the crowded node", status -> status.placement() != null && status.consensus() != null);

                assertThat(reconciled(cluster).disruptions()).isEmpty();
                assertThat(cluster.nodes.replaced()).isEmpty();
            }
        }
    }

    /** Returns a status that was decided after this call, with all three pods. */
    private RingRiftClusterStatus reconciled(TestCluster cluster) {
        edits++;
        Long generation =
                cluster.edit("{rollout: {soak: " + edits + "h}}").getMetadata().getGeneration();
        return cluster.awaitStatus(
                "the edit", status -> generation.equals(status.observedGeneration()) && status.readyReplicas() == 3);
    }

    private static void addNode(KubeApi api, String name) {
        var node = api.client().resource("""
                apiVersion: v1
                kind: Node
                metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s}}
                status: {conditions: [{type: Ready, status: "True"}]}
                """.formatted(name));
        node.create();
        // The API server taints a new node until a controller has seen it ready.
        node.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"taints\": null}}");
    }
}
