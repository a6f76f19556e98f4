package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What others have in the same namespace, and what they bring for a cluster: none of it is taken over. */
@ExtendWith(SharedKubeApi.class)
class NeighboursIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static KubernetesClient client;
    private static String namespace;
    private static RunningOperator operator;

    @BeforeAll
    static void start(KubeApi api) {
        client = api.client();
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
    }

    @AfterAll
    static void stop() {
        operator.close();
    }

    @Tag("long")
    @Test
    void anApplicationOfTheSameNameStaysAsItIs() {
        Service shop = client.resource(service("shop")).create();
        try (var cluster = new TestCluster(client, namespace, "shop")
                .create("{stage: 0, replicas: 3}")
                .run(3)) {
            cluster.awaitCondition("Ready", "True");
            assertThat(cluster.condition("ObjectsApplied").getMessage())
                    .startsWith("Service shop was not created by RingRift.");
            assertThat(cluster.condition("Degraded").getReason()).isEqualTo("NameTaken");
            await("the event")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("ObjectsBlocked").size() == 1);
            assertUnchanged(shop);

            client.resource(shop).delete();
            cluster.awaitCondition("ObjectsApplied", "True");
        }
    }

    @Test
    void whoeverWritesOverOurServiceOrCertificateIsNamedInAWarning() {
        try (var cluster = new TestCluster(client, namespace, "site").create("{stage: 0, security: {tls: true}}")) {
            cluster.awaitCondition("ObjectsApplied", "True");
            cluster.edit("{service: {type: NodePort}}");
            cluster.awaitStatus("our own change", status -> status.observedGeneration() == 2);

            client.resource(secret("site-tls", Map.of("tls.crt", "eA==", "tls.key", "eA==")))
                    .fieldManager("cert-manager")
                    .forceConflicts()
                    .serverSideApply();
            client.resource("""
                    apiVersion: v1
                    kind: Service
                    metadata: {name: site}
                    spec: {type: LoadBalancer, selector: {app: site}, ports: [{name: site, port: 80}]}
                    """)
                    .inNamespace(namespace)
                    .fieldManager("helm")
                    .forceConflicts()
                    .serverSideApply();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.events("NameCollision"))
                            .allMatch(event -> event.getType().equals("Warning")
                                    && event.getMessage().contains("site-ring"))
                            .map(event -> event.getMessage().replaceFirst(",.*", ""))
                            .containsExactlyInAnyOrder(
                                    "cert-manager wrote tls.crt of Secret site-tls",
                                    "helm wrote type and selector of Service site"));
        }
    }

    @Test
    void aCertificateOfAnIngressHoldsUpThePodsAndIsNamed() {
        Secret certificate = client.resource(secret("ingress-tls", Map.of("tls.crt", "eA==", "tls.key", "eA==")))
                .create();
        try (var cluster = new TestCluster(client, namespace, "ingress")
                .create("{stage: 0, replicas: 3, security: {tls: true}}")) {
            cluster.awaitCondition("ObjectsApplied", "False");
            assertThat(cluster.condition("ObjectsApplied").getMessage())
                    .contains("Secret ingress-tls was not created by RingRift");
            assertThat(cluster.workload().get()).isNull();
            assertThat(cluster.condition("Ready").getMessage()).contains("Secret ingress-tls");
            assertUnchanged(certificate);
        }
    }

    /** Kubernetes gives a new pod whatever claim has the right name, and the agent would write beside somebody's files. */
    @Test
    void aVolumeOfSomebodyElseUnderTheNameOfAMembersIsNotWrittenTo() {
        PersistentVolumeClaim theirs =
                client.resource(claim("ringrift-data-store-1")).create();
        try (var cluster =
                new TestCluster(client, namespace, "store").create("{stage: 0, replicas: 3, storage: {size: 10Mi}}")) {
            cluster.awaitCondition("ObjectsApplied", "False");
            assertThat(cluster.condition("ObjectsApplied").getMessage())
                    .contains("PersistentVolumeClaim ringrift-data-store-1 was not created by RingRift");
            assertThat(cluster.workload().get()).isNull();

            // What keeps volumes that are in use is a controller, which does not run here.
            client.resource(theirs).edit(claim -> {
                claim.getMetadata().setFinalizers(List.of());
                return claim;
            });
            client.resource(theirs).delete();
            cluster.awaitCondition("ObjectsApplied", "True");
            assertThat(cluster.workload().get()).isNotNull();
        }
    }

    @Test
    void aPodOfSomebodyElseUnderTheNameOfAMemberIsNamed() {
        client.resource(pod("web-1")).create();
        try (var cluster = new TestCluster(client, namespace, "web").create("{stage: 0, replicas: 2}")) {
            await("the reason")
                    .atMost(PATIENCE)
                    .until(
                            () -> cluster.status().conditions().isEmpty()
                                    ? ""
                                    : cluster.condition("Degraded").getMessage(),
                            words -> words.contains("web-1: has no pod: a pod with that name exists"));
        }
    }

    @Test
    void twoClustersWhoseNamesMeetLeaveEachOthersObjectsAlone() {
        try (var first = new TestCluster(client, namespace, "ring")
                        .create("{stage: 0, replicas: 1}")
                        .run(1);
                var second = new TestCluster(client, namespace, "ring-leader").create("{stage: 0, replicas: 1}")) {
            first.awaitCondition("Ready", "True");
            second.run(1);
            second.awaitCondition("ObjectsApplied", "False");
            assertThat(second.condition("ObjectsApplied").getMessage())
                    .contains("Service ring-leader belongs to RingRiftCluster ring");
            second.awaitCondition("Ready", "True");
        }
    }

    @Test
    void aCredentialThatAUserBringsIsUsedWithoutItsLineBreakAndStaysTheirs() {
        Secret brought = client.resource(secret("own-credential", Map.of("token", "MDEyMzQ1Njc4OWFiY2RlZgo=")))
                .create();
        try (var cluster = new TestCluster(client, namespace, "own")
                .create("{stage: 0, replicas: 1}")
                .run(1)) {
            cluster.awaitCondition("Ready", "True");
            Secret used = client.resource(brought).get();
            assertThat(used.getData()).isEqualTo(Map.of("token", "MDEyMzQ1Njc4OWFiY2RlZg=="));
            assertThat(used.getMetadata().getOwnerReferences()).isEmpty();
            assertThat(used.getMetadata().getLabels()).isNullOrEmpty();
            assertThat(cluster.nodes.agent(0).pushes())
                    .as("the operator may tell it")
                    .isPositive();
        }
    }

    @Test
    void aCredentialThatIsKeptInGitIsNotFoughtOver() {
        Secret kept = client.resource(secret("flux-credential", Map.of("token", "MDEyMzQ1Njc4OWFiY2RlZgo=")))
                .fieldManager("kustomize-controller")
                .serverSideApply();
        try (var cluster = new TestCluster(client, namespace, "flux")
                .create("{stage: 0, replicas: 1}")
                .run(1)) {
            cluster.awaitCondition("Ready", "True");
            assertThat(cluster.condition("Degraded").getMessage())
                    .contains("Secret flux-credential, key token: has leading or trailing white space");
            assertUnchanged(kept);
        }
    }

    /** A directive that stands in a manifest acts once and stays; one that was typed is removed. */
    @Test
    void aDirectiveThatIsKeptInGitActsOnce() {
        try (var cluster = new TestCluster(client, namespace, "gitops")
                .create("{stage: 1, replicas: 1, rollout: {soak: 1h, verify: 0s}}")
                .run(1)) {
            cluster.awaitCondition("Ready", "True");
            cluster.edit("{stage: 3}");
            annotate(cluster, "argocd-controller", "promote");
            cluster.awaitStatus("one stage higher", status -> Integer.valueOf(2).equals(status.stage()));
            cluster.awaitStatus(
                    "it soaks again", status -> status.rollout().message().contains("stage 3 of 3 not before"));
            assertThat(cluster.get().getMetadata().getAnnotations()).containsEntry("ringrift.io/rollout", "promote");

            annotate(cluster, "argocd-controller", "promote 2");
            cluster.awaitStatus(
                    "the way to stage 3",
                    status -> status.rollout().direction() != null
                            || Integer.valueOf(3).equals(status.stage()));
        }
    }

    private static void annotate(TestCluster cluster, String manager, String text) {
        String manifest =
                "{\"apiVersion\":\"ringrift.io/v1alpha1\",\"kind\":\"RingRiftCluster\",\"metadata\":{\"name\":\""
                        + cluster.name + "\",\"annotations\":{\"ringrift.io/rollout\":\"" + text + "\"}}}";
        cluster.resource()
                .patch(
                        new PatchContext.Builder()
                                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                                .withFieldManager(manager)
                                .withForce(true)
                                .build(),
                        manifest);
    }

    private static void assertUnchanged(HasMetadata before) {
        assertThat(client.resource(before).get().getMetadata().getResourceVersion())
                .isEqualTo(before.getMetadata().getResourceVersion());
    }

    private static Service service(String name) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addToSelector("app", name)
                .addNewPort()
                .withPort(80)
                .endPort()
                .endSpec()
                .build();
    }

    private static PersistentVolumeClaim claim(String name) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withNewResources()
                .addToRequests("storage", new Quantity("10Mi"))
                .endResources()
                .endSpec()
                .build();
    }

    private static Pod pod(String name) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("main")
                .withImage("app")
                .endContainer()
                .endSpec()
                .build();
    }

    private static Secret secret(String name, Map<String, String> data) {
        return new SecretBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(name)
                .endMetadata()
                .withData(data)
                .build();
    }
}
