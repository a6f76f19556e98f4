package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.testing.FreePorts;
import io.ringrift.operator.testing.KubeApi;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packaged operator and the CRDs that pools depend on. It changes CRDs, so it has an API server of its own. */
@Tag("long")
class PoolCrdIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String POD_MONITORS = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: podmonitors.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: {kind: PodMonitor, plural: podmonitors}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    @Test
    void clustersWorkWithoutTheCrdOfPoolsAndPoolsOnceItIsInstalled() {
        try (KubeApi api = KubeApi.start()) {
            KubernetesClient client = api.client();
            client.resource(POD_MONITORS).create();
            api.installCrd();
            assertThat(api.run("kubectl", "delete", "crd", "ringriftpools.ringrift.io")
                            .status())
                    .isZero();
            String namespace = api.newNamespace();
            api.grantChartRights(namespace, List.of());
            try (var operator = new PackagedOperator("without-pools", FreePorts.take(), api.operatorEnvironment());
                    var cluster = new TestCluster(client, namespace, "demo")) {
                await().atMost(PATIENCE).until(() -> operator.code("/q/health/ready") == 200);
                cluster.create("{stage: 0, replicas: 1}").run(1).awaitCondition("Ready", "True");
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(Files.readString(operator.log))
                                .containsOnlyOnce("apply crds/ringriftpools.ringrift.io.yaml"));
                assertThat(operator.code("/q/metrics")).isEqualTo(200);

                api.installCrd();
                String pool = "metadata: {name: gpu}\nspec: {cluster: demo, replicas: 1}";
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> client.resource(Serialization.unmarshal(pool, RingRiftPool.class))
                                        .inNamespace(namespace)
                                        .create()
                                != null);

                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(client.pods()
                                        .inNamespace(namespace)
                                        .withLabel(Labels.POOL)
                                        .list()
                                        .getItems())
                                .hasSize(1));
                assertPoolIsScraped(client, namespace);
            }
        }
    }

    private static void assertPoolIsScraped(KubernetesClient client, String namespace) {
        GenericKubernetesResource monitor = await().atMost(PATIENCE)
                .until(
                        () -> client.genericKubernetesResources("monitoring.coreos.com/v1", "PodMonitor")
                                .inNamespace(namespace)
                                .withName("gpu.pool")
                                .get(),
                        found -> found != null);
        assertThat(monitor.getMetadata().getOwnerReferences())
                .extracting(OwnerReference::getName)
                .containsExactly("gpu");
        assertThat(monitor.<Object>get("spec", "selector", "matchLabels")).isEqualTo(Map.of(Labels.POOL, "gpu"));
        assertThat(monitor.<List<Object>>get("spec", "podMetricsEndpoints", 0, "relabelings"))
                .contains(Map.of("action", "replace", "targetLabel", "job", "replacement", namespace + "/demo"));
    }
}
