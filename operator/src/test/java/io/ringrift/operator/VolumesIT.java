package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Volumes are added and enlarged with the chart's permissions for one namespace. The controllers are real; no pod runs. */
@Tag("long")
class VolumesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private static KubeApi api;
    private static String namespace;
    private static RunningOperator operator;

    @BeforeAll
    static void start() {
        api = KubeApi.start();
        api.installCrd();
        api.control(
                "statefulset-controller",
                "garbage-collector-controller",
                "persistentvolume-binder-controller",
                "persistentvolumeclaim-protection-controller");
        namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of(namespace));
        operator = RunningOperator.withChartRights(api, namespace);
    }

    @AfterAll
    static void stop() {
        operator.close();
        api.close();
    }

    @Test
    void volumesGrowOnceTheirClassAllowsItAndNoPodIsReplaced() {
        var storageClass = api.client().resource("""
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: fixed}
                provisioner: example.com/none
                """).create();
        api.client().resource("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: only}
                spec:
                  {storageClassName: fixed, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
                   hostPath: {path: /nowhere}, claimRef: {namespace: %s, name: ringrift-data-grow-0}}
                """.formatted(namespace)).create();
        try (var cluster = cluster("grow", "{stage: 0, replicas: 1, storage: {size: 1Gi, storageClassName: fixed}}")) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> claim("ringrift-data-grow-0").getStatus().getPhase(), "Bound"::equals);
            cluster.workload().patch(MERGE, """
                    {"spec": {"template": {"metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": "then"}}}}}
                    """);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> pod("grow-0").getMetadata().getAnnotations().containsValue("then"));
            cluster.awaitStatus("fixed", status -> status.correctable().equals(List.of("ports")));
            String pod = pod("grow-0").getMetadata().getUid();
            assertThatThrownBy(() -> cluster.edit("{storage: {size: 500Mi}}")).hasMessageContaining("neither shrink");

            cluster.edit("{storage: {size: 3Gi}}");
            awaitTemplate(cluster, "3Gi");
            awaitVolumes(cluster, "GrowthRefused", "set spec.storage.size back to 1Gi");
            cluster.edit("{storage: {size: 1Gi}}");
            awaitTemplate(cluster, "1Gi");
            awaitVolumes(cluster, "AsRequested", "");

            cluster.edit("{storage: {size: 2Gi}}");
            awaitTemplate(cluster, "2Gi");
            awaitVolumes(cluster, "GrowthRefused", "cannot grow to 2Gi");
            operator.close();
            api.client().resource(storageClass).patch(MERGE, "{\"allowVolumeExpansion\": true}");
            operator = RunningOperator.withChartRights(api, namespace);
            awaitVolumes(cluster, "Growing", "ringrift-data-grow-0");
            await().atMost(PATIENCE).until(() -> size(claim("ringrift-data-grow-0")), "2Gi"::equals);
            api.client()
                    .resource(claim("ringrift-data-grow-0"))
                    .subresource("status")
                    .patch(MERGE, "{\"status\": {\"capacity\": {\"storage\": \"2Gi\"}}}");

            awaitVolumes(cluster, "AsRequested", "");
            assertThat(pod("grow-0").getMetadata().getUid()).isEqualTo(pod);
        }
    }

    @Test
    void aLostPodReturnsWithItsNewVolumesWhileThePodsBeforeItHaveNone() {
        try (var cluster = cluster("add", "{stage: 0, replicas: 3}")) {
            await().atMost(PATIENCE).until(() -> pod("add-2") != null);
            cluster.annotate("ringrift.io/rollout", "pause");
            String first = pod("add-0").getMetadata().getUid();
            String workload = cluster.workload().get().getMetadata().getUid();
            String claims = "{storage: {size: 1Gi}, volumeClaimTemplates: [{metadata: {name: work},"
                    + " spec: {accessModes: [%s], resources: {requests: {storage: 1024Mi}}}}]}";

            cluster.edit(claims.formatted("ReadWriteTwice"));
            awaitVolumes(cluster, "ChangeRefused", "ReadWriteTwice");
            assertThat(cluster.workload().get().getMetadata().getUid()).isEqualTo(workload);

            cluster.edit(claims.formatted("ReadWriteOnce"));
            awaitTemplate(cluster, "1Gi");
            awaitVolumes(cluster, "AsRequested", "");
            api.client().resource(pod("add-2")).delete();

            Pod created = await().atMost(PATIENCE)
                    .until(
                            () -> pod("add-2"),
                            pod -> pod != null && !claimNames(pod).isEmpty());
            assertThat(claimNames(created))
                    .containsExactlyInAnyOrder("ringrift-data-add-2", "work-add-2")
                    .allSatisfy(name -> assertThat(size(claim(name))).isEqualTo("1Gi"));
            assertThat(pod("add-0").getMetadata().getUid()).isEqualTo(first);
            assertThat(cluster.condition("DataDurable").getReason()).isEqualTo("AddingVolumes");

            cluster.annotate("ringrift.io/rollout", null);
            cluster.awaitCondition("DataDurable", "True");
            await("the controller takes all pods for its own")
                    .atMost(PATIENCE)
                    .until(() -> cluster.workload().get().getStatus().getUpdatedReplicas(), Integer.valueOf(3)::equals);
            assertThat(pod("add-2").getMetadata().getUid())
                    .isEqualTo(created.getMetadata().getUid());
        }
    }

    @Test
    void aClaimThatIsBeingDeletedIsNoVolume() {
        try (var cluster = cluster("doomed", "{stage: 0, replicas: 1, storage: {size: 1Gi}}")) {
            await().atMost(PATIENCE).until(() -> pod("doomed-0") != null);
            cluster.pod("doomed-0").subresource("status").patch(MERGE, """
                    {"status": {"containerStatuses": [{"name": "ringrift-agent", "state": {"running": {}},
                     "image": "agent", "imageID": "", "ready": false, "restartCount": 0}]}}
                    """);
            cluster.awaitCondition("DataDurable", "True");
            var claim = api.client().resource(claim("ringrift-data-doomed-0"));

            // Kubernetes protects a claim only for a pod that has a node.
            claim.patch(MERGE, "{\"metadata\": {\"finalizers\": [\"example.com/in-use\"]}}");
            claim.delete();

            cluster.awaitMessage("DataDurable", "ringrift-data-doomed-0", "one of these pods at a time");
            assertThat(cluster.condition("DataDurable").getStatus()).isEqualTo("False");
            assertThat(cluster.condition("Degraded").getReason()).isEqualTo("ClaimsDeleted");
        }
    }

    private static TestCluster cluster(String name, String spec) {
        return new TestCluster(api.client(), namespace, name).create(spec);
    }

    private static void awaitVolumes(TestCluster cluster, String reason, String phrase) {
        cluster.awaitStatus(
                reason,
                status -> status.conditions().stream()
                        .anyMatch(condition -> condition.getType().equals("VolumesCurrent")
                                && condition.getReason().equals(reason)
                                && condition.getMessage().contains(phrase)));
    }

    private static void awaitTemplate(TestCluster cluster, String size) {
        await("a StatefulSet with claims of " + size).atMost(PATIENCE).until(() -> {
            StatefulSet workload = cluster.workload().get();
            return workload != null
                    && workload.getSpec().getVolumeClaimTemplates().stream()
                            .anyMatch(template -> size(template).equals(size));
        });
    }

    private static List<String> claimNames(Pod pod) {
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> volume.getPersistentVolumeClaim() != null)
                .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
                .toList();
    }

    private static String size(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources().getRequests().get("storage").toString();
    }

    private static PersistentVolumeClaim claim(String name) {
        return api.client()
                .persistentVolumeClaims()
                .inNamespace(namespace)
                .withName(name)
                .get();
    }

    private static Pod pod(String name) {
        return api.client().pods().inNamespace(namespace).withName(name).get();
    }
}
