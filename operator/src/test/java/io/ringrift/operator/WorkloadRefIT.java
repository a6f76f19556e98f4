package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A workload that somebody else owns, on a real API server: two who apply, and neither takes from the other. */
@ExtendWith(SharedKubeApi.class)
class WorkloadRefIT {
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

    @Test
    void waitsForTheOwnersConsentThenAddsTheAgentAndTakesItOutWhenItIsWithdrawn() {
        try (var cluster =
                new TestCluster(client, namespace, "asked").create("{stage: 0, workloadRef: {name: owned}}")) {
            cluster.awaitCondition("WorkloadAccepted", "False");
            assertThat(cluster.condition("WorkloadAccepted").getMessage()).contains("no StatefulSet owned");

            apply("owned", 2, "main", "app:1");
            awaitReason(cluster, "NotInvited");
            assertThat(cluster.condition("WorkloadAccepted").getMessage())
                    .contains("kubectl annotate statefulset -n " + namespace + " owned ringrift.io/inject=asked");
            assertThat(cluster.get().getMetadata().getFinalizers()).isEmpty();
            assertThat(containers("owned")).containsExactly("main");

            invite("owned", "\"asked\"");
            cluster.awaitCondition("WorkloadAccepted", "True");
            assertThat(containers("owned")).containsExactly("ringrift-agent", "main");
            assertThat(cluster.nodes.mounted())
                    .containsEntry("RINGRIFT_PEERS", "asked-peers." + namespace + ".svc")
                    .containsEntry("RAFT_VOTERS", "owned-0");

            invite("owned", "null");
            awaitReason(cluster, "NotInvited");
            await("taken out").atMost(PATIENCE).until(() -> containers("owned"), List.of("main")::equals);
        }
    }

    @Tag("smoke")
    @Test
    void theAgentIsAddedOnlyOnceWhatItMountsExists() {
        var inTheWay = client.resource("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: early-runtime}")
                .inNamespace(namespace);
        inTheWay.create();
        apply("early", 1, "main", "app:1");
        invite("early", "\"early\"");
        try (var cluster =
                new TestCluster(client, namespace, "early").create("{stage: 0, workloadRef: {name: early}}")) {
            cluster.awaitMessage("ObjectsApplied", "early-runtime");
            assertThat(containers("early")).containsExactly("main");

            inTheWay.delete();
            // The objects of others are not watched, so an edit saves the wait for the next try.
            cluster.edit("{rollout: {soak: 1m}}");
            await().atMost(PATIENCE).until(() -> containers("early"), List.of("ringrift-agent", "main")::equals);
        }
    }

    @Test
    void neitherFightsWithWhatTheOwnerAppliesLaterNorOutlivesTheResource() {
        try (var cluster =
                new TestCluster(client, namespace, "trainer").create("{stage: 0, workloadRef: {name: trainer}}")) {
            apply("trainer", 3, "main", "app:1");
            StatefulSet before = workload("trainer");
            invite("trainer", "\"trainer\"");
            cluster.awaitCondition("WorkloadAccepted", "True");
            assertThat(cluster.get().getMetadata().getFinalizers()).containsExactly("ringrift.io/workload");

            cluster.run(3);
            cluster.awaitCondition("Ready", "True");
            assertThat(cluster.status().replicas()).isEqualTo(3);
            assertThat(cluster.status().consensus().voters()).containsExactly("trainer-0", "trainer-1", "trainer-2");

            // Without force: the API server itself would say if the two claimed the same field.
            apply("trainer", 4, "renamed", "app:2");
            assertThat(containers("trainer")).containsExactly("ringrift-agent", "renamed");
            cluster.awaitStatus(
                    "the new size",
                    status ->
                            status.summary() != null && status.summary().ready().endsWith("/4"));
            String version = workload("trainer").getMetadata().getResourceVersion();
            await("nothing is applied again")
                    .during(Duration.ofSeconds(3))
                    .atMost(PATIENCE)
                    .until(() -> workload("trainer")
                            .getMetadata()
                            .getResourceVersion()
                            .equals(version));

            cluster.resource().delete();
            await("the resource is gone").atMost(PATIENCE).until(() -> cluster.get() == null);
            apply("trainer", 3, "main", "app:1");
            assertThat(workload("trainer").getSpec().getTemplate())
                    .as("as if nothing had been")
                    .isEqualTo(before.getSpec().getTemplate());
        }
    }

    /** The API server refuses to take out a volume that another container mounts. */
    @Tag("long")
    @Test
    void saysWhyTheAgentCannotBeTakenOutAndIsGoneOnceItCan() {
        try (var cluster =
                new TestCluster(client, namespace, "clung").create("{stage: 0, workloadRef: {name: clung}}")) {
            apply("clung", 1, "main", "app:1");
            invite("clung", "\"clung\"");
            cluster.awaitCondition("WorkloadAccepted", "True");
            StatefulSet mounting = workload("clung");
            mounting.getSpec()
                    .getTemplate()
                    .getSpec()
                    .getContainers()
                    .getFirst()
                    .getVolumeMounts()
                    .add(new VolumeMountBuilder()
                            .withName("ringrift-config")
                            .withMountPath("/theirs")
                            .build());
            client.resource(mounting).update();

            invite("clung", "null");
            await("the API server's words")
                    .atMost(PATIENCE)
                    .until(
                            () -> cluster.condition("Degraded").getMessage(),
                            words -> words.contains("The agent cannot be removed from StatefulSet clung")
                                    && words.contains("ringrift-config"));

            cluster.resource().delete();
            await("the event")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("WorkloadKeepsAgent").size() == 1);
            assertThat(cluster.condition("Degraded").getMessage()).contains("will be deleted once", "ringrift-config");

            StatefulSet free = workload("clung");
            free.getSpec()
                    .getTemplate()
                    .getSpec()
                    .getContainers()
                    .getFirst()
                    .getVolumeMounts()
                    .clear();
            client.resource(free).update();
            await("the resource is gone").atMost(PATIENCE).until(() -> cluster.get() == null);
            assertThat(containers("clung")).containsExactly("main");
        }
    }

    @Tag("long")
    @Test
    void putsBackWhatSomebodyHasReplacedWholly() {
        try (var cluster =
                new TestCluster(client, namespace, "replaced").create("{stage: 0, workloadRef: {name: replaced}}")) {
            apply("replaced", 1, "main", "app:1");
            StatefulSet plain = workload("replaced");
            invite("replaced", "\"replaced\"");
            cluster.awaitCondition("WorkloadAccepted", "True");
            cluster.run(1);
            cluster.awaitCondition("Ready", "True");

            StatefulSet live = workload("replaced");
            live.setSpec(plain.getSpec());
            client.resource(live).update();
            assertThat(containers("replaced")).containsExactly("main");
            cluster.nodes.delete(0);
            await("put back")
                    .atMost(PATIENCE)
                    .until(() -> containers("replaced"), List.of("ringrift-agent", "main")::equals);
        }
    }

    @Test
    void aPodThatWouldBeRefusedLeavesTheWorkloadAsItIs() {
        String tooLarge = "agent: {resources: {limits: {memory: 2Gi}}}";
        var limit = client.resource("""
                apiVersion: v1
                kind: LimitRange
                metadata: {name: small, namespace: %s}
                spec: {limits: [{type: Container, max: {memory: 1Gi}}]}
                """.formatted(namespace));
        limit.create();
        try (var ours = new TestCluster(client, namespace, "ours")
                        .create("{stage: 0, replicas: 1}")
                        .run(1);
                var theirs = new TestCluster(client, namespace, "limited")) {
            apply("limited", 1, "main", "app:1");
            invite("limited", "\"limited\"");
            theirs.create("{stage: 0, workloadRef: {name: limited}, " + tooLarge + "}");
            ours.edit("{" + tooLarge + "}");
            theirs.awaitCondition("WorkloadAccepted", "False");
            for (TestCluster cluster : List.of(ours, theirs)) {
                cluster.awaitCondition("TemplateAccepted", "False");
                assertThat(cluster.condition("Degraded").getMessage()).containsOnlyOnce("maximum memory usage");
                assertThat(workload(cluster.name).getMetadata().getGeneration()).isOne();

                cluster.edit("{agent: {resources: {limits: {memory: 1Gi}}}}");
                cluster.awaitCondition("TemplateAccepted", "True");
                assertThat(workload(cluster.name).getMetadata().getGeneration()).isEqualTo(2);
            }
        } finally {
            limit.delete();
        }
    }

    @Test
    void anAgentFromSavedYamlIsUpdatedAndRemoved() {
        apply("saved", 1, "main", "app:1");
        StatefulSet before = workload("saved");
        invite("saved", "\"saved\"");
        try (var cluster =
                new TestCluster(client, namespace, "saved").create("{stage: 0, workloadRef: {name: saved}}")) {
            cluster.awaitCondition("WorkloadAccepted", "True");
            recreate("saved");
            cluster.edit("{agent: {resources: {requests: {cpu: 50m}}}}");
            await("no limit is left")
                    .atMost(PATIENCE)
                    .until(() -> ClusterModel.agentIn(workload("saved"))
                            .orElseThrow()
                            .getResources()
                            .getLimits()
                            .isEmpty());

            recreate("saved");
            cluster.resource().delete();
            await("the resource is gone").atMost(PATIENCE).until(() -> cluster.get() == null);
            assertThat(workload("saved").getSpec()).isEqualTo(before.getSpec());
            assertThat(workload("saved").getMetadata().getLabels()).isEmpty();
        }
    }

    private static void recreate(String name) {
        StatefulSet saved = workload(name);
        client.resource(saved).delete();
        saved.getMetadata().setManagedFields(null);
        saved.getMetadata().setResourceVersion(null);
        client.resource(saved).create();
    }

    private static void awaitReason(TestCluster cluster, String reason) {
        await(reason)
                .atMost(PATIENCE)
                .until(() -> cluster.condition("WorkloadAccepted").getReason(), reason::equals);
    }

    /** As its owner does, time and again. */
    private static void apply(String name, int replicas, String container, String image) {
        StatefulSet workload = Serialization.unmarshal(
                """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %s, namespace: %s}
                spec:
                  replicas: %d
                  serviceName: own
                  selector: {matchLabels: {app: %s}}
                  template:
                    metadata: {labels: {app: %s}}
                    spec:
                      containers: [{name: %s, image: "%s", env: [{name: A, value: b}]}]
                """.formatted(name, namespace, replicas, name, name, container, image), StatefulSet.class);
        client.resource(workload).fieldManager("owner").serverSideApply();
    }

    private static void invite(String name, String cluster) {
        client.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(name)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"annotations\": {\"ringrift.io/inject\": " + cluster + "}}}");
    }

    private static StatefulSet workload(String name) {
        return client.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(name)
                .get();
    }

    private static List<String> containers(String name) {
        var pod = workload(name).getSpec().getTemplate().getSpec();
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .map(Container::getName)
                .toList();
    }
}
