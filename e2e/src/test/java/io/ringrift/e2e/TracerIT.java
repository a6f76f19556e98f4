package io.ringrift.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.opentelemetry.javaagent.OpenTelemetryAgent;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Our programs run beside OpenTelemetry's Java agent, if an injector adds it in spite of the pods' opt-out. */
@Tag("long")
@OnKubernetes
@Order(5)
class TracerIT {
    private static final String NAMESPACE = "traced";
    private static final String JAR = URI.create(OpenTelemetryAgent.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toString())
            .getPath();
    private static final String SPEC = "{stage: 0, replicas: 3, ephemeralState: true, rollout: {soak: 0s, verify: 1s},"
            + " backup: {schedule: '0 3 1 1 *', claimName: backups}}";
    private static final String CLAIM = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},"
            + " spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 200Mi}}}}";

    private final Kubernetes kubernetes;
    private final KubernetesClient client;

    TracerIT(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
        this.client = kubernetes.client();
    }

    @BeforeEach
    void assumeNodesThatSeeTheJar() {
        assumeTrue(kubernetes.faults().isPresent(), "only the nodes of e2e/kube can mount a file of this machine");
    }

    /** Without the AOT cache, a busy voter and its tracer leave no room below the default limit. */
    @Test
    void bothImagesLoadTheTracerAndKeepTheirCache() {
        Stream.of("agent", "operator")
                .map(image -> start(
                        "default",
                        new PodSpecBuilder()
                                .withRestartPolicy("Never")
                                .addNewContainer()
                                .withName(image)
                                .withImage(Release.image(image))
                                .withCommand("/opt/ringrift/jre/bin/java", "@/opt/ringrift/" + image + ".jvm")
                                .addToArgs("-XX:AOTMode=on", "-cp", "/opt/ringrift/ringrift-" + image + ".jar")
                                .addToArgs("-Dotel.instrumentation.common.default-enabled=false", "-version")
                                .endContainer()
                                .build()))
                .toList()
                .forEach(this::awaitSuccess);
    }

    @Test
    void allProgramsWorkWithinTheirDefaultLimits(Release release) throws IOException {
        var operator =
                client.apps().deployments().inNamespace(Release.NAMESPACE).withName(Release.OPERATOR);
        try (var ring = RingRift.of(kubernetes, NAMESPACE, "demo", SPEC)) {
            operator.accept(
                    deployment -> inject(deployment.getSpec().getTemplate().getSpec()));
            kubernetes.kubectlWith(CLAIM, "apply", "-n", NAMESPACE, "-f", "-").ok();
            ring.awaitReady();
            client.resource(ring.statefulSet())
                    .accept(set -> inject(set.getSpec().getTemplate().getSpec()));
            ring.kubectl("delete", "pods", "--all").ok();
            patiently().untilAsserted(() -> assertThat(ring.pods()).hasSize(3).allSatisfy(this::assertRunsTraced));
            patiently()
                    .untilAsserted(
                            () -> assertThat(release.pods()).singleElement().satisfies(this::assertRunsTraced));

            ring.walkTo(4);
            fillTheHeaps(ring);
            awaitSuccess(start(NAMESPACE, backupPod()));
            awaitSuccess(start(Release.NAMESPACE, helmTestPod()));

            assertThat(ring.pods()).allSatisfy(this::assertRunsTraced);
            assertThat(release.pods()).allSatisfy(this::assertRunsTraced);
        } finally {
            for (String verb : List.of("undo", "status")) {
                kubernetes
                        .kubectl("rollout", verb, "-n", Release.NAMESPACE, "deployment/" + Release.OPERATOR)
                        .ok();
            }
        }
    }

    /** The state is nearly full, and the overwritten values are more than a heap holds. */
    private void fillTheHeaps(RingRift ring) throws IOException {
        // Large requests time out in Fabric8's port-forward.
        Process forward = new ProcessBuilder(
                        Tools.kubectl(),
                        "--kubeconfig=" + kubernetes.kubeconfig(),
                        "-n",
                        NAMESPACE,
                        "port-forward",
                        ring.leader(),
                        ":8770")
                .start();
        try (var output = forward.inputReader(UTF_8)) {
            var leader = io.ringrift.client.RingRift.builder()
                    .url(output.readLine().replaceFirst("Forwarding from (\\S+) .*", "http://$1"))
                    .token(ring.credential())
                    .build();
            String value = "x".repeat(60_000);
            IntStream.range(0, 2500).parallel().forEach(write -> leader.keys().put("key-" + write % 350, value));
        } finally {
            forward.destroy();
        }
    }

    private PodSpec backupPod() {
        var cronJob = client.batch()
                .v1()
                .cronjobs()
                .inNamespace(NAMESPACE)
                .withName("demo-backup")
                .get();
        return cronJob.getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
    }

    private PodSpec helmTestPod() {
        String hook = kubernetes
                .helm("get", "hooks", Release.NAME, "-n", Release.NAMESPACE)
                .ok();
        return client.getKubernetesSerialization().unmarshal(hook, Pod.class).getSpec();
    }

    private Pod start(String namespace, PodSpec spec) {
        inject(spec);
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withGenerateName("traced-")
                .endMetadata()
                .withSpec(spec)
                .build();
        return client.resource(pod).create();
    }

    private void awaitSuccess(Pod pod) {
        Pod ended = patiently()
                .until(
                        client.resource(pod)::get,
                        now -> now.getStatus().getPhase().matches("Succeeded|Failed"));
        assertTraced(ended);
        assertThat(ended.getStatus().getPhase()).as(log(ended)).isEqualTo("Succeeded");
        client.resource(pod).delete();
    }

    private void assertRunsTraced(Pod pod) {
        assertThat(Readiness.isPodReady(pod))
                .as("%s is ready", pod.getMetadata().getName())
                .isTrue();
        assertThat(pod.getStatus().getContainerStatuses()).allMatch(status -> status.getRestartCount() == 0);
        assertTraced(pod);
    }

    private void assertTraced(Pod pod) {
        assertThat(log(pod))
                .contains("opentelemetry-javaagent - version")
                .doesNotContain("failed to start", "NoClassDefFoundError", "NoSuchMethodError");
    }

    private String log(Pod pod) {
        return client.pods().resource(pod).getLog();
    }

    private static void inject(PodSpec pod) {
        pod.getVolumes()
                .add(new VolumeBuilder()
                        .withName("tracer")
                        .withNewHostPath(JAR, "File")
                        .build());
        Container container = pod.getContainers().getFirst();
        container
                .getVolumeMounts()
                .add(new VolumeMountBuilder()
                        .withName("tracer")
                        .withMountPath("/tracer.jar")
                        .withReadOnly()
                        .build());
        container.getEnv().add(new EnvVar("JAVA_TOOL_OPTIONS", "-javaagent:/tracer.jar", null));
        for (String signal : List.of("TRACES", "METRICS", "LOGS")) {
            container.getEnv().add(new EnvVar("OTEL_" + signal + "_EXPORTER", "none", null));
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(500));
    }
}
