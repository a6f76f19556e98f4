package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Mistakes in fields that are fixed later on. The controllers of StatefulSets, claims and garbage are real; no pod is scheduled. */
class CorrectionIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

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
        operator = RunningOperator.in(api, namespace);
    }

    @AfterAll
    static void stop() {
        operator.close();
        api.close();
    }

    @Test
    void anotherStorageClassReachesThoseWithoutAVolumeAndNobodyElse() {
        api.client().resource("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: last}
                spec:
                  {storageClassName: old, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /nowhere},
                   claimRef: {namespace: %s, name: ringrift-data-disk-0}}
                """.formatted(namespace)).create();
        try (var cluster = cluster("disk", "{stage: 0, replicas: 2, storage: {size: 1Gi, storageClassName: old}}")) {
            awaitCorrectable(cluster, "ports", "storage.size", "storage.storageClassName");
            await().atMost(PATIENCE)
                    .until(() -> pods(cluster).size() == 2
                            && "Bound"
                                    .equals(claims(cluster)
                                            .getFirst()
                                            .getStatus()
                                            .getPhase()));
            PersistentVolumeClaim bound = claims(cluster).getFirst();
            List<String> pods = uids(pods(cluster));
            assertThatThrownBy(() -> cluster.edit("{storage: null}")).hasMessageContaining("storage can neither");

            cluster.edit("{storage: {size: 2Gi, storageClassName: new}}");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(claims(cluster))
                            .extracting(claim -> claim.getSpec().getStorageClassName() + " "
                                    + claim.getSpec()
                                            .getResources()
                                            .getRequests()
                                            .get("storage"))
                            .containsExactly("old 1Gi", "new 2Gi"));
            assertThat(claims(cluster).getFirst()).isEqualTo(bound);
            assertThat(uids(pods(cluster))).isEqualTo(pods);
        }
    }

    @Test
    void storageThatNobodyGotCanBeTakenOut() {
        try (var cluster = cluster("none", "{stage: 0, replicas: 2, storage: {size: 1Gi}}")) {
            await().atMost(PATIENCE).until(() -> pods(cluster).size() == 2);
            awaitCorrectable(cluster, "ports", "storage", "storage.size", "storage.storageClassName");

            cluster.edit("{storage: null}");

            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(pods(cluster))
                        .hasSize(2)
                        .flatExtracting(pod -> pod.getSpec().getVolumes())
                        .allMatch(volume -> volume.getPersistentVolumeClaim() == null);
                assertThat(claims(cluster)).isEmpty();
            });
        }
    }

    @Test
    void otherPortsReachPodsThatNeverWorked() {
        try (var cluster = cluster("port", "{stage: 0, replicas: 2}")) {
            awaitCorrectable(cluster, "ports");

            cluster.edit("{ports: {raft: 5432}}");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(pods(cluster))
                            .hasSize(2)
                            .allMatch(pod -> pod.getSpec().getContainers().getFirst().getPorts().stream()
                                    .anyMatch(port -> port.getContainerPort() == 5432)));
        }
    }

    @Test
    void aMistypedWorkloadIsCorrectedUntilOneHasTheAgent() {
        api.client().resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: trainer, namespace: %s, annotations: {ringrift.io/inject: ref}}
                spec:
                  replicas: 3
                  selector: {matchLabels: {app: trainer}}
                  template: {metadata: {labels: {app: trainer}}, spec: {containers: [{name: main, image: app}]}}
                """.formatted(namespace)).create();
        try (var cluster = cluster("ref", "{stage: 0, consensus: {mode: raft}, workloadRef: {name: trianer}}")) {
            awaitCorrectable(cluster, "ports", "workloadRef.name");

            cluster.edit("{workloadRef: {name: trainer}}");

            cluster.awaitCondition("WorkloadAccepted", "True");
            assertThat(cluster.nodes.mounted()).containsEntry("RAFT_VOTERS", "trainer-0,trainer-1,trainer-2");
            assertThatThrownBy(() -> cluster.edit("{workloadRef: {name: other}}"))
                    .hasMessageContaining("workloadRef can neither");
        }
    }

    private static TestCluster cluster(String name, String spec) {
        return new TestCluster(api.client(), namespace, name).create(spec);
    }

    private static void awaitCorrectable(TestCluster cluster, String... fields) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.status().correctable()).containsExactly(fields));
    }

    private static List<Pod> pods(TestCluster cluster) {
        return of(cluster, Pod.class);
    }

    private static List<PersistentVolumeClaim> claims(TestCluster cluster) {
        return of(cluster, PersistentVolumeClaim.class);
    }

    private static <T extends HasMetadata> List<T> of(TestCluster cluster, Class<T> kind) {
        return cluster.client
                .resources(kind)
                .inNamespace(namespace)
                .withLabel("ringrift.io/cluster", cluster.name)
                .list()
                .getItems();
    }

    private static List<String> uids(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getUid()).toList();
    }
}
