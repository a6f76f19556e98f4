package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The chart and the resources as parts of a user's own chart or Kustomization. */
@ExtendWith(SharedKubeApi.class)
class PackagingIT {

    @Test
    void anOverlayKeepsTheContainerAndItsGeneratedConfigMap(KubeApi api) {
        String namespace = api.newNamespace();
        succeed(api, "kubectl", "apply", "-n", namespace, "-k", "../samples/kustomize/overlay");

        var cluster = api.client()
                .resources(RingRiftCluster.class)
                .inNamespace(namespace)
                .withName("shop-ring");
        Container app =
                cluster.get().getSpec().template().getSpec().getContainers().getFirst();
        cluster.delete();
        assertThat(app.getImage()).endsWith(":1.1");
        assertThat(app.getArgs()).containsExactly("--verbose");
        String settings = app.getEnvFrom().getFirst().getConfigMapRef().getName();
        assertThat(api.client()
                        .configMaps()
                        .inNamespace(namespace)
                        .withName(settings)
                        .get())
                .isNotNull();
    }

    @Tag("long")
    @Test
    void aParentChartSwitchesTheOperatorOnAndOff(KubeApi api, @TempDir Path parent) throws IOException {
        Files.writeString(parent.resolve("Chart.yaml"), """
                apiVersion: v2
                name: shop
                version: 1.0.0
                dependencies: [{name: ringrift, version: "*", repository: "file://%s", condition: ringrift.enabled}]
                """.formatted(
                        Path.of("../helm/ringrift").toRealPath()));
        succeed(api, "helm", "dependency", "update", "--skip-refresh", parent.toString());

        assertThat(succeed(api, "helm", "template", parent.toString(), "--set=ringrift.enabled=true"))
                .contains("kind: Deployment");
        assertThat(succeed(api, "helm", "template", parent.toString(), "--set=ringrift.enabled=false"))
                .doesNotContain("kind:");
    }

    private static String succeed(KubeApi api, String program, String... arguments) {
        KubeApi.Said said = api.run(program, arguments);
        assertThat(said.status()).as(said.output()).isZero();
        return said.output();
    }
}
