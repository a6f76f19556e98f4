package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A team's own chart holds the resource, and Helm alone decides whether a release has worked. */
@Tag("long")
@OnKubernetes
@Order(4)
class HelmReleaseIT {
    private static final String NAMESPACE = "helm-release";
    private static final String RESOURCE = """
            apiVersion: ringrift.io/v1alpha1
            kind: RingRiftCluster
            metadata: {name: app}
            spec:
              stage: {{ .Values.stage }}
              replicas: 3
              ephemeralState: true
              rollout: {soak: 0s, verify: 1s}
              template:
                spec:
                  containers:
                    - name: main
                      image: {{ .Values.image }}
                      command: [/bin/sh, -c, "trap 'exit 0' TERM; sleep 3600 & wait"]
            """;

    private Kubernetes kubernetes;
    private RingRift ring;

    @AfterEach
    void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void helmWaitsForGoodReleasesAndRollsBackABrokenOne(Kubernetes started, Release operator, @TempDir Path chart)
            throws IOException {
        kubernetes = started;
        ring = new RingRift(kubernetes, NAMESPACE, "app");
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: app, version: 1.0.0}");
        Files.writeString(chart.resolve("values.yaml"), "stage: 0\nimage: " + Release.image("helper"));
        Files.writeString(Files.createDirectory(chart.resolve("templates")).resolve("cluster.yaml"), RESOURCE);

        helm("install", "app", chart.toString(), "--create-namespace").ok();
        assertAllPodsRunTheGoodImage();

        helm("upgrade", "app", chart.toString(), "--set=stage=4").ok();
        ring.kubectl("wait", "--for=condition=RolledOut", "rrc/app", "--timeout=2m")
                .ok();
        assertThat(ring.column("STAGE")).isEqualTo("4");
        Fleet.withClient(ring, client -> client.keys().put("kept", 42));

        Command.Result broken = helm(
                "upgrade", "app", chart.toString(), "--set=stage=4,image=none.invalid/none:1", "--rollback-on-failure");
        assertThat(broken.exit()).isNotZero();
        assertThat(broken.err()).contains("has been rolled back", "Failed");
        assertAllPodsRunTheGoodImage();
        assertThat(ring.agent("app-0", "/kv/kept").path("value").asInt()).isEqualTo(42);

        var lives = ring.lives();
        helm("rollback", "app", "1").ok();
        assertThat(ring.column("STAGE")).isEqualTo("0");
        assertThat(ring.lives()).isEqualTo(lives);
    }

    /** It does not wait, because Helm must have waited. */
    private void assertAllPodsRunTheGoodImage() {
        assertThat(ring.pods()).hasSize(3).allMatch(Readiness::isPodReady);
        assertThat(ring.podsWith(Release.image("helper"))).isEqualTo(3);
    }

    private Command.Result helm(String... arguments) {
        Command.Result result = kubernetes.helm(
                Stream.concat(Stream.of(arguments), Stream.of("-n", NAMESPACE, "--wait", "--timeout=90s"))
                        .toArray(String[]::new));
        System.out.println(result.err() + ring.kubectl("get", "rrc").out());
        return result;
    }
}
