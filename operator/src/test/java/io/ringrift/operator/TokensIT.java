package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
        try (var cluster =
                new TestCluster(client, namespace, "push").create("{stage: 0}").run(3)) {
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
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(mounted(cluster))
                            .matches("ci created=.*&expires=.*&role=submit&sha256=[0-9a-f]{64}&type=a&type=b")
                            .doesNotContain(token.substring(7)));
            assertThat(plugin("token", "list", "cli").output()).containsPattern("ci +submit +a,b ");
            assertThat(plugin("token", "create", "cli", "ci", "--role=read").status())
                    .isEqualTo(3);
            assertThat(plugin("token", "create", "cli", "all", "--role=read", "--types=")
                            .status())
                    .isEqualTo(2);

            assertThat(plugin("token", "revoke", "cli", "ci").status()).isZero();
            await().atMost(TIMEOUT).until(() -> mounted(cluster) == null);
            assertThat(plugin("token", "revoke", "cli", "ci").status()).isEqualTo(6);
        }
    }

    @Test
    void theOutsidePortComesAndGoesWithoutAChangeOfPods() throws CertificateException {
        try (var cluster = new TestCluster(client, namespace, "out")
                .create("{stage: 0, security: {tls: true}}")
                .run(3)) {
            cluster.awaitCondition("Ready", "True");
            var workload = cluster.workload().get().getSpec();
            var service = client.services().inNamespace(namespace).withName("out-outside");
            assertThat(service.get()).isNull();

            cluster.edit("{outside: {hostNames: [work.example.com, 192.0.2.1]}}");
            await().atMost(TIMEOUT)
                    .until(() -> service.get() != null
                            && "8771".equals(cluster.nodes.agent(0).key("RINGRIFT_OUTSIDE_BIND_PORT")));
            assertThat(service.get().getSpec().getType()).isEqualTo("LoadBalancer");
            String certificate = certificate();
            assertThat(alternativeNames(certificate)).contains(List.of(2, "work.example.com"), List.of(7, "192.0.2.1"));

            cluster.edit("{outside: null}");
            await().atMost(TIMEOUT)
                    .until(() ->
                            service.get() == null && cluster.nodes.agent(0).key("RINGRIFT_OUTSIDE_BIND_PORT") == null);
            assertThat(certificate()).isEqualTo(certificate);
            assertThat(cluster.workload().get().getSpec()).isEqualTo(workload);
        }
    }

    @Test
    void joinPrintsOneCommand() {
        assumeTrue(Files.exists(PLUGIN), "hack/plugin builds the plugin");
        try (var cluster = new TestCluster(client, namespace, "join").create("{stage: 0, security: {tls: true}}")) {
            assertThat(plugin("join", "join", "gpu").output()).contains("has no outside port");

            cluster.edit("{outside: {serviceType: ClusterIP}}");
            await().atMost(TIMEOUT)
                    .until(() -> client.services()
                                    .inNamespace(namespace)
                                    .withName("join-outside")
                                    .get()
                            != null);

            assertThat(plugin("join", "join", "--url=https://192.0.2.1:8771")
                            .output()
                            .lines()
                            .findFirst()
                            .orElseThrow())
                    .matches("export RINGRIFT_URL='https://192.0.2.1:8771' RINGRIFT_CLUSTER_AUTH_TOKEN=rrt_outside-.*"
                            + "SERVER_NAME=join." + namespace + ".svc .*CA_DATA=LS0t\\S+");
            assertThat(plugin("join", "join", "gpu").output()).contains("cluster IP", ":8771'", "rrt_gpu_");
        }
    }

    @Test
    void joinCreatesItsTokenOnlyOnceTheLoadBalancerHasAnAddress() {
        assumeTrue(Files.exists(PLUGIN), "hack/plugin builds the plugin");
        try (var _ =
                new TestCluster(client, namespace, "cloud").create("{stage: 0, security: {tls: true}, outside: {}}")) {
            var service = client.services().inNamespace(namespace).withName("cloud-outside");
            await().atMost(TIMEOUT).until(() -> service.get() != null);

            var early = plugin("join", "cloud", "gpu", "--timeout=1ms");
            assertThat(early.status()).isEqualTo(3);
            assertThat(early.output()).contains("no token was created").doesNotContain("rrt_");

            var again = CompletableFuture.supplyAsync(() -> plugin("join", "cloud", "gpu"));
            await().during(Duration.ofSeconds(1)).until(() -> !again.isDone());
            service.editStatus(pending -> pending.edit()
                    .withNewStatus()
                    .withNewLoadBalancer()
                    .addNewIngress()
                    .withHostname("lb.example.com")
                    .endIngress()
                    .endLoadBalancer()
                    .endStatus()
                    .build());
            assertThat(again.join().output()).contains("RINGRIFT_URL='https://lb.example.com:8771'", "rrt_gpu_");
        }
    }

    private static String certificate() {
        return client.secrets()
                .inNamespace(namespace)
                .withName("out-tls")
                .get()
                .getData()
                .get("tls.crt");
    }

    private static Collection<List<?>> alternativeNames(String encoded) throws CertificateException {
        var pem = new ByteArrayInputStream(Base64.getDecoder().decode(encoded));
        return ((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem))
                .getSubjectAlternativeNames();
    }

    private static String mounted(TestCluster cluster) {
        return cluster.nodes.mounted().get(RuntimeConfig.LIMITED_TOKENS);
    }

    private static void awaitAgents(TestCluster cluster, String lines) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(cluster.nodes.agents())
                    .allSatisfy(agent ->
                            assertThat(agent.key(RuntimeConfig.LIMITED_TOKENS)).isEqualTo(lines));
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
