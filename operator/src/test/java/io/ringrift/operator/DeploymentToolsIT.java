package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.UserMetadata;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What kubectl, Reloader and labelling policies rely on, with the permissions that the chart gives. */
@Tag("long")
@ExtendWith(SharedKubeApi.class)
class DeploymentToolsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TEMPLATE = "template: {spec: {containers: [{name: w, image: worker}]}}";

    private KubernetesClient client;
    private String namespace;
    private RunningOperator operator;
    private TestCluster cluster;

    @BeforeEach
    void start(KubeApi api) {
        client = api.client();
        namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of(namespace));
        operator = RunningOperator.withChartRights(api, namespace);
        cluster = new TestCluster(client, namespace, "demo");
    }

    @AfterEach
    void stop() {
        cluster.close();
        operator.close();
    }

    @Test
    void rolledOutWaitsForTheStageAndForEveryKindOfRestart() {
        cluster.create("{stage: 1, replicas: 3, rollout: {soak: 1d, verify: 0s}, " + TEMPLATE + "}")
                .run(3);
        cluster.nodes.control(cluster.port);
        awaitRolledOut("AsSpecified");

        cluster.edit("{stage: 2}");
        awaitRolledOut("Soaking");
        cluster.edit("{stage: 1}");
        awaitRolledOut("AsSpecified");

        for (String change : List.of(
                "{spec: {containers: [{name: w, env: [{name: STAKATER_APP_CONFIGMAP, value: abc}]}]}}",
                "{metadata: {annotations: {reloader.stakater.com/last-reloaded-from: x}}}",
                "{metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}")) {
            cluster.annotate("ringrift.io/rollout", "pause");
            cluster.awaitStatus("the pause", status -> status.rollout().pausedSince() != null);
            cluster.nodes.replaced().clear();
            cluster.workload()
                    .patch(
                            PatchContext.of(PatchType.STRATEGIC_MERGE),
                            Serialization.asJson(
                                    Serialization.unmarshal("spec: {template: " + change + "}", Object.class)));
            awaitRolledOut("Rolling");
            cluster.annotate("ringrift.io/rollout", null);
            awaitRolledOut("AsSpecified");
            assertThat(cluster.nodes.replaced()).as(change).containsExactlyInAnyOrder("demo-0", "demo-1", "demo-2");
        }

        cluster.edit("{commonMetadata: {labels: {team: 'not a label'}}}");
        awaitRolledOut("SpecRefused");
    }

    @Test
    void commonMetadataAndTheServiceTypeComeAndGoWithoutARestart() {
        cluster.create("{stage: 0, replicas: 3, consensus: {mode: raft},"
                        + " backup: {schedule: '0 3 * * *', claimName: backups}}")
                .run(3);
        cluster.nodes.control(cluster.port);
        client.resource(Serialization.unmarshal(
                        "apiVersion: ringrift.io/v1alpha1\nkind: RingRiftPool\nmetadata: {name: gpu, namespace: "
                                + namespace + "}\nspec: {cluster: demo, replicas: 1, " + TEMPLATE + "}",
                        GenericKubernetesResource.class))
                .create();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(client.resources(RingRiftPool.class)
                                .inNamespace(namespace)
                                .withName("gpu")
                                .get()
                                .knownStatus()
                                .conditions())
                        .anyMatch(condition -> condition.getType().equals("RolledOut")
                                && condition.getReason().equals("ScalingUp")));
        await().atMost(PATIENCE)
                .until(() ->
                        client.pods().inNamespace(namespace).list().getItems().size() == 4);
        List<String> uids = uids();

        cluster.edit("{service: {type: NodePort}, commonMetadata: {labels: {team: ml, app.kubernetes.io/name: trainer},"
                + " annotations: {example.com/owner: 'ML, west'}}}");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(generated()).allSatisfy(object -> {
                    assertThat(object.getMetadata().getLabels())
                            .containsEntry("team", "ml")
                            .containsEntry("app.kubernetes.io/name", "trainer");
                    assertThat(object.getMetadata().getAnnotations()).containsEntry("example.com/owner", "ML, west");
                }));
        assertThat(generated().stream().map(HasMetadata::getKind))
                .contains("Secret", "CronJob", "Pod", "NetworkPolicy");
        assertThat(service().getSpec().getType()).isEqualTo("NodePort");

        cluster.edit("{service: null, commonMetadata: null}");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(generated()).allSatisfy(object -> {
                    assertThat(object.getMetadata().getLabels())
                            .doesNotContainKey("team")
                            .containsEntry("app.kubernetes.io/name", "ringrift");
                    assertThat(object.getMetadata().getAnnotations())
                            .doesNotContainKeys("example.com/owner", UserMetadata.KEYS);
                }));
        assertThat(service().getSpec().getType()).isEqualTo("ClusterIP");
        awaitRolledOut("AsSpecified");
        assertThat(uids()).isEqualTo(uids);
    }

    @Test
    void commonMetadataComesToClaimsAndGoes() {
        cluster.create("{stage: 0, replicas: 1, storage: {size: 1Gi}}");
        await().atMost(PATIENCE).until(() -> cluster.workload().get() != null);
        client.resource(new PersistentVolumeClaimBuilder(cluster.workload()
                                .get()
                                .getSpec()
                                .getVolumeClaimTemplates()
                                .getFirst())
                        .editMetadata()
                        .withName("ringrift-data-demo-0")
                        .withNamespace(namespace)
                        .endMetadata()
                        .build())
                .create();
        var claim = client.persistentVolumeClaims().inNamespace(namespace).withName("ringrift-data-demo-0");
        ObjectMeta before = claim.get().getMetadata();

        cluster.edit("{commonMetadata: {labels: {team: ml}, annotations: {owner: west}}}");
        await().atMost(PATIENCE)
                .until(() -> "ml".equals(claim.get().getMetadata().getLabels().get("team")));
        assertThat(claim.get().getMetadata().getAnnotations()).containsEntry("owner", "west");

        cluster.edit("{commonMetadata: null}");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(claim.get().getMetadata())
                        .returns(before.getLabels(), ObjectMeta::getLabels)
                        .returns(before.getAnnotations(), ObjectMeta::getAnnotations));
    }

    /** Like kubectl wait, it ignores a condition of an earlier generation. */
    private void awaitRolledOut(String reason) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            RingRiftCluster now = cluster.get();
            assertThat(now.knownStatus().conditions())
                    .filteredOn(condition -> condition.getType().equals("RolledOut"))
                    .singleElement()
                    .returns(now.getMetadata().getGeneration(), condition -> condition.getObservedGeneration())
                    .returns(reason, condition -> condition.getReason())
                    .returns(reason.equals("AsSpecified") ? "True" : "False", condition -> condition.getStatus());
        });
    }

    private Service service() {
        return client.services().inNamespace(namespace).withName("demo").get();
    }

    private List<String> uids() {
        return client.pods().inNamespace(namespace).list().getItems().stream()
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    private List<HasMetadata> generated() {
        return Stream.of(
                        client.pods(),
                        client.secrets(),
                        client.configMaps(),
                        client.services(),
                        client.apps().statefulSets(),
                        client.batch().v1().cronjobs(),
                        client.policy().v1().podDisruptionBudget(),
                        client.network().v1().networkPolicies())
                .<HasMetadata>flatMap(
                        kind -> kind
                                .inNamespace(namespace)
                                .withLabel(Labels.MANAGED_BY, Labels.OPERATOR)
                                .list()
                                .getItems()
                                .stream())
                .toList();
    }
}
