package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The way of a limited token from the plugin to the agents, on a real API server. */
@ExtendWith(SharedKubeApi.class)
class TokensIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path PLUGIN = Path.of("../target/kubectl-ringrift").toAbsolutePath();

    private static KubeApi api;
    private static KubernetesClient client;
    private static String namespace;
    private static RunningOperator operator;

    @BeforeAll
    static void start(KubeApi shared) {
        api = shared;
        client = api.client();
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
    }

    @AfterAll
    static void stop() {
        operator.close();
    }

    @Test
    void aChangeReachesEveryAgentAndChangesNoPod() {
        try (var cluster = new TestCluster(client, namespace, "push").create("{stage: 0}").run(3)) {
            cluster.awaitCondition("Ready", "True");
            var workload = cluster.workload().get().getSpec();
            assertThat(cluster.nodes.mounted()).doesNotContainKey(RuntimeConfig.LIMITED_TOKENS);

            store(Map.of("ci", "role=submit&sha256=aa", "gpu", "role=worker&sha256=bb\n", "other", "a-password"));
            cluster.annotate("ringrift.io/tokens", "1");
            awaitAgents(cluster, "ci role=submit&sha256=aa\ngpu role=worker&sha256=bb");

            // A tool that replaces the resource removes the annotation, and that must revoke nothing.
            store(Map.of("ci", "role=submit&sha256=aa"));
            cluster.annotate("ringrift.io/tokens", null);
            awaitAgents(cluster, "ci role=submit&sha256=aa");

            store(Map.of());
            cluster.annotate("ringrift.io/tokens", "2");
            awaitAgents(cluster, null);
            assertThat(cluster.workload().get().getSpec()).isEqualTo(workload);
        }
    }

    @Test
    void thePluginStoresOnlyHashes() {
        assumeTrue(Files.exists(PLUGIN), "hack/plugin builds the plugin");
        try (var cluster = new TestCluster(client, namespace, "cli").create("{stage: 0}")) {
            var created = plugin("token", "create", "cli", "ci", "--role=submit", "--types=a,b", "--expires=30d");
            String token = created.output().lines().findFirst().orElseThrow();
            assertThat(token).matches("rrt_ci_[0-9a-f]{64}");
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> assertThat(mounted(cluster))
                    .matches("ci created=.*&expires=.*&role=submit&sha256=[0-9a-f]{64}&type=a&type=b")
                    .doesNotContain(token.substring(7)));
            assertThat(plugin("token", "list", "cli").output()).containsPattern("ci +submit +a,b ");
            assertThat(plugin("token", "create", "cli", "ci", "--role=read").status()).isEqualTo(3);
            assertThat(plugin("token", "create", "cli", "all", "--role=read", "--types=").status()).isEqualTo(2);

            assertThat(plugin("token", "revoke", "cli", "ci").status()).isZero();
            await().atMost(TIMEOUT).until(() -> mounted(cluster) == null);
            assertThat(plugin("token", "revoke", "cli", "ci").status()).isEqualTo(6);
        }
    }

    private static String mounted(TestCluster cluster) {
        return cluster.nodes.mounted().get(RuntimeConfig.LIMITED_TOKENS);
    }

    private static void awaitAgents(TestCluster cluster, String lines) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(cluster.nodes.agents())
                    .allSatisfy(agent -> assertThat(agent.key(RuntimeConfig.LIMITED_TOKENS)).isEqualTo(lines));
            assertThat(mounted(cluster)).isEqualTo(lines);
        });
    }

    private static void store(Map<String, String> tokens) {
        var secret = client.resource(new SecretBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName("push-tokens")
                .addToLabels("ringrift.io/cluster", "push")
                .endMetadata()
                .withStringData(tokens)
                .build());
        secret.createOr(existing -> existing.update());
    }

    private static KubeApi.Said plugin(String... arguments) {
        return api.run(
                PLUGIN.toString(),
                Stream.concat(Stream.of("-n", namespace), Stream.of(arguments)).toArray(String[]::new));
    }
}
