package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.testing.FreePorts;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * What the operator reads of nodes, if pods carry no zone as before Kubernetes 1.35. Nodes and the permission to list
 * them belong to no namespace, so these tests have an API server of their own, and an order.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class NodesIT {
    /** As many as Kubernetes supports. Creating them takes minutes; {@code -Dringrift.nodes=250} is quick. */
    private static final int MOST_NODES = Integer.getInteger("ringrift.nodes", 5_000);

    private static KubeApi api;
    private static KubernetesClient client;

    @BeforeAll
    static void start() {
        api = KubeApi.start("oldest");
        api.installCrd();
        client = api.client();
        List.of(node("node-0", "a"), node("node-1", "a"), node("node-2", "b"))
                .forEach(node -> client.resource(node).create());
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    @Order(1)
    void withoutThePermissionTheZonesAreSaidToBeUnknown() {
        String namespace = api.newNamespace();
        api.grantChartRights(api.newNamespace(), List.of(namespace));
        try (var _ = RunningOperator.withChartRights(api, namespace);
                var cluster = votersOnNodesOfTheirOwn(namespace)) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(cluster.status().conditions())
                            .extracting(Condition::getType, Condition::getStatus, Condition::getReason)
                            .contains(tuple("VotersSpread", "Unknown", "ZonesUnknown")));
            var ready = cluster.awaitCondition("Ready", "True");
            assertThat(TestCluster.condition(ready, "Degraded").getStatus()).isEqualTo("False");
        }
    }

    @Test
    @Order(2)
    void theZonesOfVotersAreThoseOfTheirNodes() {
        String namespace = api.newNamespace();
        api.grantChartRights(api.newNamespace(), List.of());
        try (var _ = RunningOperator.withChartRights(api, namespace);
                var cluster = votersOnNodesOfTheirOwn(namespace)) {
            var crowded = cluster.awaitMessage("VotersSpread", "demo-0 and demo-1 share zone a");
            assertThat(TestCluster.condition(crowded, "VotersSpread").getStatus())
                    .isEqualTo("False");
        }
    }

    @Test
    @Order(3)
    void withItsDefaultMemoryItFindsTheOneFreeZoneAmongFiveThousandNodes() {
        IntStream.range(3, MOST_NODES - 1)
                .parallel()
                .forEach(number -> client.resource(node("node-" + number, "a")).create());
        // The API server taints a new node until a controller has seen it ready. This one is listed last.
        client.resource(client.resource(node("zone-c", "c")).create())
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"taints\": null}}");
        String namespace = api.newNamespace();
        api.grantChartRights(api.newNamespace(), List.of());
        Map<String, String> environment = new HashMap<>(api.operatorEnvironment());
        environment.put("KUBERNETES_NAMESPACE", namespace);
        // The image takes half of the chart's limit of 256Mi.
        environment.put("_JAVA_OPTIONS", "-Xmx128m");

        try (var operator = new PackagedOperator("nodes", FreePorts.take(), environment);
                var cluster = votersOnNodesOfTheirOwn(namespace)) {
            cluster.nodes.control(cluster.port);
            await("a voter is moved, log in " + operator.log)
                    .atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast("the operator ended, log in " + operator.log, () -> !operator.process.isAlive())
                    .until(() -> {
                        // A cluster at rest is only looked at every two minutes.
                        cluster.edit("{rollout: {soak: " + System.nanoTime() % 10_000 + "s}}");
                        return !cluster.nodes.replaced().isEmpty();
                    });
            assertThat(cluster.nodes.replaced()).startsWith("demo-1");
            System.out.println(
                    "operator beside " + MOST_NODES + " nodes: " + new Usage(operator.process.pid()).memory());
        }
    }

    private static TestCluster votersOnNodesOfTheirOwn(String namespace) {
        var cluster = new TestCluster(client, namespace, "demo");
        cluster.nodes.newPodsRunApart();
        return cluster.create("{stage: 0, replicas: 3, consensus: {mode: raft}, disruptionBudget: false}")
                .run(3);
    }

    /** As large as a node with a GPU and 50 images: about 16 KB. */
    private static Node node(String name, String zone) {
        var status = new NodeStatusBuilder()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition();
        for (int image = 0; image < 50; image++) {
            String repository = "registry.example.com/team/image-" + image;
            status.addNewImage()
                    .withNames(repository + "@sha256:" + "0".repeat(64), repository + ":" + name)
                    .withSizeBytes(1_000_000L)
                    .endImage();
        }
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .withLabels(IntStream.range(0, 60)
                        .boxed()
                        .collect(Collectors.toMap(label -> "feature.example.com/present-" + label, label -> "true")))
                .addToLabels("kubernetes.io/hostname", name)
                .addToLabels(PodObservation.ZONE, zone)
                .endMetadata()
                .withStatus(status.build())
                .build();
    }
}
