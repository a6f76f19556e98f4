package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyList;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the stored policies admit together, for a cluster and a pool, with the permissions that the chart gives. */
@ExtendWith(SharedKubeApi.class)
class NetworkPoliciesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<String, String> MEMBER = Map.of(Labels.CLUSTER, "demo");
    private static final Map<String, String> WORKER = Map.of(Labels.POOL, "gpu", Labels.POOL_OF, "demo");
    private static final Map<String, String> OPERATOR = Map.of("app.kubernetes.io/component", "operator");
    private static final String TEMPLATE =
            "template: {spec: {containers: [{name: w, image: w, ports: [{containerPort: 8080}]}]}}";

    private KubeApi api;
    private String namespace;
    private TestCluster cluster;

    @BeforeEach
    void prepare(KubeApi shared) {
        api = shared;
        namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of(namespace));
        cluster = new TestCluster(api.client(), namespace, "demo");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void onlyIsolatedPodsGetAPolicyAndItAdmitsNoStranger() {
        policy("deny", "podSelector: {}");
        try (var _ = RunningOperator.withChartRights(api, namespace)) {
            start("outside: {}, security: {tls: true}");
            awaitOurPolicies("demo", "gpu.pool", "gpu.pool-peers");
            awaitOpen(8080);
            awaitOpen(cluster.port);
            awaitOpen(8771, MEMBER);
            assertThat(policies().list().getItems())
                    .as("never open")
                    .allMatch(policy -> policy.getMetadata().getGeneration() == 1);
            List.of(MEMBER, WORKER).forEach(this::assertOurOwnPodsReach);
            awaitNoWarning();

            policy("egress", "podSelector: {}, policyTypes: [Egress]");
            policy("database", "podSelector: {matchLabels: {app: database}}");
            policies().withName("deny").delete();
            awaitOurPolicies("demo.egress", "gpu.pool-egress");
            policies()
                    .withName("egress")
                    .edit(policy -> policy.edit()
                            .editSpec()
                            .editPodSelector()
                            .addToMatchLabels("app", "database")
                            .endPodSelector()
                            .endSpec()
                            .build());
            awaitOurPolicies();

            policy("pools", "podSelector: {matchExpressions: [{key: ringrift.io/pool, operator: Exists}]}");
            awaitOurPolicies("gpu.pool");
            policy("leader", "podSelector: {matchLabels: {ringrift.io/role: leader}}");
            awaitOurPolicies("demo", "gpu.pool", "gpu.pool-peers");
            awaitOpen(8080);
            cluster.edit("{security: {openWorkloadPorts: true}}");
            awaitOpen(8080, MEMBER, WORKER);
            awaitOpen(cluster.port);

            policies().withName("pools").delete();
            awaitOurPolicies("demo", "gpu.pool-peers");
            assertOurOwnPodsReach(MEMBER);
        }
    }

    @Test
    @Tag("long")
    void anUpgradeRemovesOpenPoliciesAndTheStepsOfTheChangelogAdmitWhatIsNeeded() {
        // These policies admit what those of earlier releases did by default.
        try (var _ = RunningOperator.withChartRights(api, namespace)) {
            start("security: {httpFrom: [{namespaceSelector: {}}]}");
            awaitOpen(8080, MEMBER, WORKER);
            awaitOpen(cluster.port, MEMBER, WORKER);
        }
        cluster.edit("{security: {httpFrom: null}}");
        try (var _ = RunningOperator.withChartRights(api, namespace)) {
            awaitOurPolicies();

            cluster.edit("{security: {openWorkloadPorts: false}}");
            awaitOurPolicies("demo", "gpu.pool", "gpu.pool-peers");
            awaitOpen(8080);
            awaitOpen(cluster.port);
            awaitNoWarning();
            List.of(MEMBER, WORKER).forEach(this::assertOurOwnPodsReach);

            cluster.edit("{security: {httpFrom: [{ipBlock: {cidr: wrong}}]}}");
            cluster.awaitMessage("ObjectsApplied", "wrong");
            cluster.edit(
                    "{security: {httpFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: other}}}]}}");
            awaitOpen(cluster.port, MEMBER, WORKER);
            cluster.edit("{security: {networkPolicy: false}}");
            cluster.awaitMessage("PortsExposed", "do not protect");
            awaitOurPolicies();
        }
    }

    @Tag("long")
    @Test
    void adoptedPodsGetAPolicyOnlyWhileTheyAreIsolatedAndItOpensNothingOfTheirOwners() {
        var adopted = Map.of(Labels.CLUSTER, "demo", "app", "web");
        api.client().resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: demo, namespace: %s, annotations: {ringrift.io/inject: demo}}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: web}}
                  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: w, image: w}]}}
                """.formatted(namespace)).create();
        policy("demo", "podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 8080}]}]");
        try (var _ = RunningOperator.withChartRights(api, namespace)) {
            cluster.create("{stage: 0, workloadRef: {name: demo}, security: {httpFrom: [], openWorkloadPorts: true}}");

            awaitOurPolicies("demo.agents");
            assertOurOwnPodsReach(adopted);
            assertThat(List.of(cluster.port, 4321, 9100)).noneMatch(port -> admits(adopted, port, "other", Map.of()));
            cluster.awaitCondition("ObjectsApplied", "True");
            awaitNoWarning();

            policies().withName("demo").delete();
            awaitOurPolicies();
            cluster.awaitMessage("PortsExposed", "do not protect");
        }
    }

    private void assertOurOwnPodsReach(Map<String, String> pod) {
        assertThat(List.of(MEMBER, WORKER, Map.of(Labels.BACKUPS_OF, "demo")))
                .allMatch(from -> admits(pod, cluster.port, namespace, from));
        assertThat(List.of(MEMBER, WORKER)).allMatch(from -> admits(pod, 4321, namespace, from));
        assertThat(admits(pod, cluster.port, "ringrift-system", OPERATOR)).isTrue();
        assertThat(admits(pod, cluster.port, namespace, OPERATOR)).isFalse();
    }

    private void start(String spec) {
        cluster.create("{stage: 0, replicas: 1, " + spec + ", " + TEMPLATE + "}")
                .run(1)
                .awaitCondition("Ready", "True");
        create("ringrift.io/v1alpha1", "RingRiftPool", "gpu", "cluster: demo, replicas: 0, " + TEMPLATE);
    }

    /** The names of egress policies are given without their digest. */
    private void awaitOurPolicies(String... names) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                policies().withLabel(Labels.MANAGED_BY).list().getItems())
                        .extracting(policy -> policy.getMetadata().getName().replaceFirst("-\\p{XDigit}{16}$", ""))
                        .containsExactlyInAnyOrder(names));
    }

    /** Waits until the policies let a pod of another namespace reach that port at exactly these pods. */
    private void awaitOpen(int port, Map<?, ?>... pods) {
        await().atMost(PATIENCE)
                .until(
                        () -> Stream.of(MEMBER, WORKER)
                                .filter(pod -> admits(pod, port, "other", Map.of()))
                                .toList(),
                        List.of(pods)::equals);
    }

    private void awaitNoWarning() {
        cluster.awaitStatus(
                "no warning",
                status -> status.conditions().stream()
                        .noneMatch(condition -> condition.getType().equals("PortsExposed")));
    }

    private boolean admits(Map<String, String> pod, int port, String fromNamespace, Map<String, String> from) {
        return policies().list().getItems().stream()
                .map(NetworkPolicy::getSpec)
                .filter(policy -> Labels.match(policy.getPodSelector(), pod))
                .flatMap(policy -> policy.getIngress().stream())
                .filter(rule -> rule.getPorts().stream().anyMatch(range -> contains(range, port)))
                .anyMatch(rule -> rule.getFrom().isEmpty()
                        || rule.getFrom().stream().anyMatch(peer -> selects(peer, fromNamespace, from)));
    }

    private static boolean contains(NetworkPolicyPort range, int port) {
        int first = range.getPort().getIntVal();
        return range.getProtocol().equals("TCP")
                && first <= port
                && port <= Objects.requireNonNullElse(range.getEndPort(), first);
    }

    private boolean selects(NetworkPolicyPeer peer, String fromNamespace, Map<String, String> from) {
        boolean inNamespace = peer.getNamespaceSelector() == null
                ? fromNamespace.equals(namespace)
                : Labels.match(peer.getNamespaceSelector(), Map.of("kubernetes.io/metadata.name", fromNamespace));
        return peer.getIpBlock() == null
                && inNamespace
                && (peer.getPodSelector() == null || Labels.match(peer.getPodSelector(), from));
    }

    private void policy(String name, String spec) {
        create("networking.k8s.io/v1", "NetworkPolicy", name, spec);
    }

    private void create(String version, String kind, String name, String spec) {
        String yaml = "apiVersion: %s\nkind: %s\nmetadata: {name: %s, namespace: %s}\nspec: {%s}"
                .formatted(version, kind, name, namespace, spec);
        api.client().resource(yaml).create();
    }

    private NonNamespaceOperation<NetworkPolicy, NetworkPolicyList, Resource<NetworkPolicy>> policies() {
        return api.client().network().v1().networkPolicies().inNamespace(namespace);
    }
}
