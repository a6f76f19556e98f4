package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.api.HistoryEntry;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.testing.FakeAgent;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New, re-created and restored resources, on a real API server with its garbage collector. The soak is 24 hours. */
class StartIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String STAGE_4 = "swim raft with Raft";
    private static final String GROUP = "1-0000000a";

    private static KubeApi api;
    private static KubernetesClient client;
    private static String namespace;
    private static RunningOperator operator;

    @BeforeAll
    static void start() {
        api = KubeApi.start();
        api.installCrd();
        api.control("garbagecollector");
        client = api.client();
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
    }

    @AfterAll
    static void stop() {
        operator.close();
        api.close();
    }

    @Test
    void aNewClusterRunsItsStageFromTheFirstPodWhicheverOperatorFinishesTheStart() {
        String own = api.newNamespace();
        try (var cluster = new TestCluster(client, own, "fresh")) {
            try (var _ = RunningOperator.in(api, own)) {
                cluster.create(spec(4));
                var starting = cluster.awaitCondition("Ready", "False");
                assertThat(firstMounted(cluster)).containsEntry("RINGRIFT_CONSENSUS_MODE", "raft");
                assertThat(starting.stage()).isNull();
                assertThat(starting.summary().stage()).isEqualTo("0->4");
            }
            cluster.run(3);
            try (var _ = RunningOperator.in(api, own)) {
                assertThat(cluster.awaitCondition("Ready", "True").stage()).isEqualTo(4);
                await("the Event")
                        .atMost(PATIENCE)
                        .until(() -> cluster.events("StageReached").size() == 1);
            }
            assertThat(cluster.status().history())
                    .extracting(HistoryEntry::stage)
                    .containsExactly(4);
            assertNeverLeft(cluster, STAGE_4);
        }
    }

    @Test
    void aStartThatFailsFallsBackToStageZero() {
        try (var cluster = new TestCluster(client, namespace, "failing").create("{stage: 4, replicas: 3}")) {
            cluster.run(3).nodes.agent(2).refuse("no SWIM here");
            cluster.edit("{agent: {logLevel: DEBUG}}");
            cluster.awaitStatus(
                    "the way back",
                    status -> status.rollout().failure() != null
                            && status.rollout().direction() == null);
            cluster.awaitCondition("Ready", "True");

            var fallenBack = cluster.awaitMessage("Degraded", "start at stage 4", "no SWIM here");
            assertThat(fallenBack.stage()).isZero();
            assertThat(fallenBack.history()).extracting(HistoryEntry::result).containsExactly("RolledBack");
            assertThat(cluster.nodes.mounted()).containsEntry("RINGRIFT_CONSENSUS_MODE", "bully");
        }
    }

    @Test
    void aResourceThatIsDeletedWithoutItsObjectsResumes() {
        try (var cluster = running("orphan", spec(4))) {
            orphan(cluster);
            cluster.create(spec(4));

            assertResumed(cluster, 4);
            assertNeverLeft(cluster, STAGE_4);
        }
    }

    @Test
    void aReconciliationThatOutlastsTheDeletionLeavesTheOrphanedObjectsAlone() {
        String own = api.newNamespace();
        var clock = new HoldingClock();
        try (var _ = RunningOperator.withClock(clock, api, own);
                var cluster = new TestCluster(client, own, "held").create(spec(0))) {
            cluster.run(3)
                    .awaitStatus(
                            "rest",
                            status -> status.phase() == Phase.STABLE
                                    && status.rollout().healthySince() != null);
            String workload = cluster.workload().get().getMetadata().getUid();

            clock.hold();
            try {
                configMap(cluster).patch(PatchContext.of(PatchType.JSON_MERGE), """
                        {"metadata": {"annotations": {"example.com/note": "wakes the operator"}}}""");
                await("a reconciliation").atMost(PATIENCE).until(clock::isHolding);
                orphan(cluster);
            } finally {
                clock.release();
            }
            cluster.create(spec(0));

            assertResumed(cluster, 0);
            assertThat(cluster.workload().get().getMetadata().getUid()).isEqualTo(workload);
        }
    }

    @Test
    void anAdoptedWorkloadStartsOnceItsVotersHaveAgentsAndKeepsThemWhenItsResourceIsOrphaned() {
        client.resource("""
                        apiVersion: apps/v1
                        kind: StatefulSet
                        metadata: {name: theirs, namespace: %s, annotations: {ringrift.io/inject: theirs}}
                        spec:
                          replicas: 3
                          serviceName: theirs
                          selector: {matchLabels: {app: theirs}}
                          template: {metadata: {labels: {app: theirs}}, spec: {containers: [{name: w, image: app}]}}
                        """.formatted(namespace)).create();
        String spec = "{stage: 4, workloadRef: {name: theirs}, rollout: {verify: 1s}}";
        try (var cluster = new TestCluster(client, namespace, "theirs").create(spec)) {
            cluster.awaitCondition("WorkloadAccepted", "True");
            assertThat(firstMounted(cluster)).containsEntry("RINGRIFT_RAFT_ENABLED", "false");
            cluster.run(3);
            cluster.awaitStatus("stage 4", status -> Integer.valueOf(4).equals(status.stage()));
            long template = cluster.workload().get().getMetadata().getGeneration();

            orphan(cluster);
            cluster.create(spec);
            assertResumed(cluster, 4);
            assertThat(cluster.workload().get().getMetadata().getGeneration()).isEqualTo(template);
        }
    }

    @Test
    void withoutItsConfigMapTheAgentsShowTheStageAndAHigherOneSoaks() {
        try (var cluster = running("asked", "{stage: 2, replicas: 3, security: {tls: true}, rollout: {verify: 0s}}")) {
            orphan(cluster);
            configMap(cluster).delete();
            cluster.create("{stage: 4, replicas: 3, security: {tls: true}}");

            assertResumed(cluster, 2);
            cluster.awaitStatus("the soak", status -> status.phase() == Phase.SOAKING);
            assertNeverLeft(cluster, "swim bully");
        }
    }

    @Test
    void aLowerRecoveryGenerationIsRefusedBeforeAnyAgentHearsOfIt() {
        try (var cluster = running(
                "recovered", "{stage: 4, replicas: 3, consensus: {recoveryGeneration: 1}, rollout: {verify: 0s}}")) {
            orphan(cluster);
            cluster.create(spec(4));
            cluster.awaitCondition("SpecAccepted", "False");
            cluster.awaitMessage("SpecAccepted", "recoveryGeneration", "set it to 1");
            assertThat(cluster.nodes.agent(0).key("RINGRIFT_RAFT_RECOVERY_GENERATION"))
                    .isEqualTo("1");

            cluster.edit("{consensus: {recoveryGeneration: 1}}");
            assertResumed(cluster, 4);
        }
    }

    @Tag("long")
    @Test
    void anEphemeralStateResumesWithTheRecoveryGenerationThatItHasReached() {
        String spec = "{stage: 4, replicas: 3, ephemeralState: true, rollout: {verify: 0s}%s}";
        try (var cluster = running("reached", spec.formatted(", consensus: {recoveryGeneration: 1}"))) {
            orphan(cluster);
            cluster.create(spec.formatted(""));

            assertResumed(cluster, 4);
            assertThat(cluster.nodes.agent(0).key("RINGRIFT_RAFT_RECOVERY_GENERATION"))
                    .isEqualTo("1");
        }
    }

    @Test
    void aRestoredConfigMapShowsStageVotersAndStateAndKeepsNoKeyOfTheRestore() {
        Map<String, String> backup = Map.of(
                "RINGRIFT_CONFIG_GENERATION", "20",
                "RINGRIFT_SWIM_ENABLED", "true",
                "RINGRIFT_MEMBERSHIP_MODE", "swim",
                "RINGRIFT_RAFT_ENABLED", "true",
                "RINGRIFT_CONSENSUS_MODE", "hybrid",
                "RAFT_VOTERS", "restored-1",
                "RINGRIFT_RAFT_STATE_GROUP", GROUP,
                "RINGRIFT_SWIM_PING_INTERVAL", "2s");
        client.resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("restored-runtime")
                        .addToLabels("ringrift.io/cluster", "restored")
                        .addToLabels("app.kubernetes.io/managed-by", "ringrift-operator")
                        .endMetadata()
                        .withData(backup)
                        .build())
                .create();
        try (var cluster = new TestCluster(client, namespace, "restored").create(spec(3))) {
            cluster.awaitCondition("Ready", "False");
            assertThat(cluster.status().rollout().voters()).containsExactly("restored-1");
            assertThat(cluster.nodes.mounted())
                    .containsEntry("RINGRIFT_CONSENSUS_MODE", "hybrid")
                    .containsEntry("RINGRIFT_RAFT_STATE_GROUP", GROUP)
                    .doesNotContainKey("RINGRIFT_SWIM_PING_INTERVAL");

            cluster.run(3);
            cluster.awaitStatus(
                    "the wanted voters", status -> status.rollout().voters().size() == 3);
            cluster.nodes.agents().forEach(agent -> agent.loseState(GROUP));
            cluster.awaitCondition("DataLoss", "True");
            await("the key that the restore wrote goes")
                    .atMost(PATIENCE)
                    .until(() -> !cluster.nodes.mounted().containsKey("RINGRIFT_RAFT_STATE_GROUP"));
        }
    }

    @Test
    void volumesAloneResumeAtTheWantedStage() {
        client.resource(new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("ringrift-data-disks-0")
                        .addToLabels("ringrift.io/cluster", "disks")
                        .endMetadata()
                        .withNewSpec()
                        .withAccessModes("ReadWriteOnce")
                        .withVolumeName("kept")
                        .withNewResources()
                        .addToRequests("storage", new Quantity("1Gi"))
                        .endResources()
                        .endSpec()
                        .build())
                .create();
        try (var cluster =
                new TestCluster(client, namespace, "disks").create("{stage: 4, replicas: 3, storage: {size: 1Gi}}")) {
            assertThat(cluster.awaitCondition("Ready", "False").lastGoodStage()).isEqualTo(4);
            assertThat(firstMounted(cluster)).containsEntry("RINGRIFT_CONSENSUS_MODE", "raft");
        }
    }

    @Tag("long")
    @Test
    void whatADeletedNamesakeIsAboutToTakeWithItShowsNothing() {
        try (var cluster = running("replaced", spec(1))) {
            // The fake pods have no owner, so they stay for the whole test, as real ones do for a moment.
            configMap(cluster).patch(PatchContext.of(PatchType.JSON_MERGE), """
                    {"metadata": {"finalizers": ["example.com/slow"]}}""");
            cluster.resource().delete();
            cluster.create(spec(4));

            var decided = cluster.awaitStatus("a decision", status -> status.rollout() != null);
            assertThat(decided.rollout().to()).isEqualTo(4);
        }
    }

    private static String spec(int stage) {
        return "{stage: " + stage + ", replicas: 3, rollout: {verify: 1s}}";
    }

    private static TestCluster running(String name, String spec) {
        var cluster = new TestCluster(client, namespace, name).create(spec).run(3);
        cluster.awaitCondition("Ready", "True");
        return cluster;
    }

    private static void orphan(TestCluster cluster) {
        cluster.resource().withPropagationPolicy(DeletionPropagation.ORPHAN).delete();
        await("the resource is gone").atMost(PATIENCE).until(() -> cluster.get() == null);
    }

    private static Resource<ConfigMap> configMap(TestCluster cluster) {
        return client.configMaps().inNamespace(cluster.namespace).withName(cluster.name + "-runtime");
    }

    /** The status is written before the ConfigMap. */
    private static Map<String, String> firstMounted(TestCluster cluster) {
        return await("the ConfigMap")
                .atMost(PATIENCE)
                .until(configMap(cluster)::get, Objects::nonNull)
                .getData();
    }

    private static void assertResumed(TestCluster cluster, int stage) {
        var ready = cluster.awaitCondition("Ready", "True");
        assertThat(ready.stage()).isEqualTo(stage);
        assertThat(ready.history()).extracting(HistoryEntry::reason).containsExactly("StageResumed");
    }

    private static void assertNeverLeft(TestCluster cluster, String modes) {
        List<String> pushed = cluster.nodes.agents().stream()
                .map(FakeAgent::modes)
                .flatMap(List::stream)
                .toList();
        assertThat(pushed).isSubsetOf(modes);
    }
}
