package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the real controller of StatefulSets and no kubelet: no pod becomes ready, so the controller replaces none by itself. */
@Tag("long")
class StuckPodsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Test
    void aCorrectionOfTheAgentAndItsRemovalReachAPodThatWasNeverReady() {
        try (var api = KubeApi.start().control("statefulset-controller")) {
            api.installCrd();
            String namespace = api.newNamespace();
            api.client().resource("""
                    apiVersion: apps/v1
                    kind: StatefulSet
                    metadata: {name: theirs, namespace: %s, annotations: {ringrift.io/inject: stuck}}
                    spec:
                      replicas: 0
                      selector: {matchLabels: {app: theirs}}
                      template: {metadata: {labels: {app: theirs}}, spec: {containers: [{name: main, image: app}]}}
                    """.formatted(namespace)).create();
            try (var _ = RunningOperator.in(api, namespace);
                    var cluster = new TestCluster(api.client(), namespace, "stuck")) {
                cluster.create("{stage: 0, workloadRef: {name: theirs}, agent: {image: typo}}")
                        .awaitCondition("WorkloadAccepted", "True");
                assertThat(api.run("kubectl", "scale", "-n", namespace, "statefulset/theirs", "--replicas=1")
                                .status())
                        .isZero();
                awaitAgents(cluster, List.of("typo"));

                cluster.edit("{agent: {image: corrected}}");
                awaitAgents(cluster, List.of("corrected"));

                cluster.resource().delete();
                awaitAgents(cluster, List.of());
                await().atMost(PATIENCE).until(() -> cluster.get() == null);
            }
        }
    }

    private static void awaitAgents(TestCluster cluster, List<String> images) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.client
                                .pods()
                                .inNamespace(cluster.namespace)
                                .list()
                                .getItems())
                        .extracting(pod -> pod.getSpec().getInitContainers().stream()
                                .map(Container::getImage)
                                .toList())
                        .containsExactly(images));
    }
}
