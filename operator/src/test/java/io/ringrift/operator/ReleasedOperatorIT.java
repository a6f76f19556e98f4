package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.testing.FreePorts;
import io.ringrift.operator.testing.KubeApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the released operator made passes to this one, and back, and again: both jars as processes, one after the other. */
@Tag("long")
class ReleasedOperatorIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private static KubeApi api;
    private static KubernetesClient client;

    @BeforeAll
    static void start() {
        api = KubeApi.start();
        api.installCrd();
        client = api.client();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "last"})
    void nothingRestartsAndStagesGoOnWhicheverOperatorLooksAfterThem(String release) throws Exception {
        Path released = released(release);
        Path present = Path.of(System.getProperty("ringrift.operator.jar", "target/ringrift-operator.jar"));
        String home = api.newNamespace();
        String namespace = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var cluster = new TestCluster(client, namespace, "demo")) {
            during(released, "former", home, () -> {
                cluster.create(
                                "{stage: 0, replicas: 3, security: {tls: true}, rollout: {soak: 0s, verify: 1s, steps: ['100%']}}")
                        .run(3);
                cluster.awaitCondition("Ready", "True");
                walk(cluster, 1);
            });
            var pods = pods(namespace);
            var secrets = secrets(namespace);
            assertThat(pods).hasSize(3);
            assertThat(secrets).isNotEmpty();

            int stage = 2;
            for (Path operator : List.of(present, released, present)) {
                int next = stage++;
                during(operator, "operator-" + next, home, () -> walk(cluster, next));
                assertThat(pods(namespace)).as("stage %d", next).isEqualTo(pods);
                assertThat(secrets(namespace)).as("stage %d", next).containsAllEntriesOf(secrets);
            }
        }
    }

    private static void walk(TestCluster cluster, int stage) {
        cluster.edit("{stage: " + stage + "}");
        await("stage " + stage)
                .atMost(PATIENCE)
                .until(() -> Integer.valueOf(stage).equals(cluster.status().stage()));
    }

    /** Runs an operator, whose default agent is its own, for as long as that takes. */
    private static void during(Path jar, String name, String home, Runnable what) throws InterruptedException {
        Map<String, String> environment = new HashMap<>(api.operatorEnvironment());
        environment.put("KUBERNETES_NAMESPACE", home);
        environment.put("RINGRIFT_LEASE_NAME", "ringrift-operator");
        environment.put("RINGRIFT_AGENT_IMAGE", "ringrift/agent:" + name);
        try (var operator = new PackagedOperator(jar, name, FreePorts.take(), environment)) {
            await(name + " is ready, log in " + operator.log)
                    .atMost(PATIENCE)
                    .until(() -> operator.code("/q/health/ready") == 200);
            what.run();
            operator.process.destroy();
            assertThat(operator.process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    /** By name, what would be another one if a pod had made way. */
    private static Map<String, String> pods(String namespace) {
        return byName(
                client.pods().inNamespace(namespace).list().getItems(),
                pod -> pod.getMetadata().getName(),
                pod -> pod.getMetadata().getUid() + " " + pod.getMetadata().getDeletionTimestamp());
    }

    private static Map<String, Map<String, String>> secrets(String namespace) {
        return byName(
                client.secrets().inNamespace(namespace).list().getItems(),
                secret -> secret.getMetadata().getName(),
                Secret::getData);
    }

    private static <T, V> Map<String, V> byName(List<T> objects, Function<T, String> name, Function<T, V> value) {
        return objects.stream().collect(Collectors.toMap(name, value));
    }

    private static Path released(String release) throws IOException, InterruptedException {
        assumeTrue(new ProcessBuilder("../hack/probe", "history").start().waitFor() == 0, "needs the released commits");
        Process script = new ProcessBuilder("../hack/released", "operator", release)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(script.waitFor()).as("hack/released says above why").isZero();
        return Path.of(printed);
    }
}
