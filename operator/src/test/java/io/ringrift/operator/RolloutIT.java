package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.HistoryEntry;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.testing.FakeAgent;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The staged roll-out on a real API server, with agents on loopback and an operator that is killed on the way. */
@ExtendWith(SharedKubeApi.class)
class RolloutIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String AGAIN = "{stage: 0, replicas: 3, consensus: {mode: raft}}";
    private static final String GROUP = "1-0000000a";
    private static final String CAREFUL = "rollout: {soak: 0s, verify: 1s, steps: ['1', '100%']}";

    private static KubeApi api;
    private static KubernetesClient client;

    @BeforeAll
    static void start(KubeApi started) {
        api = started;
        client = started.client();
    }

    @Tag("long")
    @Test
    void aFaultInTheCanaryRollsBackAndIsNotTriedAgainUntilTheSpecChanges() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "fault")
                        .create("{stage: 0, replicas: 3, " + CAREFUL + "}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            cluster.nodes.agent(2).fallBack("UDP 7947 is blocked");
            cluster.edit("{stage: 2}");
            cluster.awaitStatus(
                    "the canary, and its gate",
                    status -> status.phase() == Phase.CANARY
                            && status.rollout().waitingFor().contains("NoFallback"));
            assertThat(modes(cluster)).containsExactlyInAnyOrder("hybrid", "http", "http");
            assertThat(cluster.nodes.mounted()).containsEntry("canary.nodes", "fault-2");

            await("the way back").atMost(PATIENCE).until(() -> cluster.status().phase() == Phase.DEGRADED);
            assertThat(modes(cluster)).containsOnly("http");
            assertThat(cluster.nodes.mounted()).doesNotContainKey("canary.nodes");
            assertThat(cluster.status().stage()).isZero();
            assertThat(cluster.condition("Degraded").getMessage())
                    .contains("UDP 7947 is blocked", "will not be retried");
            assertThat(cluster.status().history())
                    .first()
                    .extracting(HistoryEntry::result)
                    .isEqualTo("RolledBack");

            cluster.nodes.agent(2).fallBack(null);
            cluster.edit("{stage: 1}");
            await("stage 1")
                    .atMost(PATIENCE)
                    .until(() -> Integer.valueOf(1).equals(cluster.status().stage()));
            cluster.awaitCondition("Degraded", "False");
        }
    }

    @Test
    void goesOnWhenTheGateOfTheUsersOwnAgreesAndTellsItsListener() throws IOException {
        String namespace = api.newNamespace();
        var code = new AtomicInteger(503);
        List<String> events = new CopyOnWriteArrayList<>();
        HttpServer outside = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        outside.createContext("/gate", exchange -> {
            exchange.sendResponseHeaders(code.get(), -1);
            exchange.close();
        });
        outside.createContext("/events", exchange -> {
            events.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        outside.start();
        String url = "http://localhost:" + outside.getAddress().getPort();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "gated")
                        .create(
                                "{stage: 0, replicas: 3, rollout: {soak: 0s, verify: 1s, steps: ['100%%'], hooks: {gate: '%s/gate', events: '%s/events'}}}"
                                        .formatted(url, url))
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            cluster.edit("{stage: 1}");
            cluster.awaitStatus(
                    "the gate's no",
                    status -> status.rollout().message().equals("stage 1 waits: localhost answered 503"));
            assertThat(cluster.condition("Progressing").getMessage()).contains("localhost answered 503");
            assertThat(cluster.status().stage()).isZero();

            code.set(200);
            awaitStage(cluster, 1);
            await("the Event of it")
                    .atMost(PATIENCE)
                    .until(() -> events.stream()
                            .anyMatch(event -> event.contains("\"StageReached\"") && event.contains("stage 1")));
            assertThat(cluster.condition("Degraded").getStatus()).isEqualTo("False");
        } finally {
            outside.stop(0);
        }
    }

    @Tag("long")
    @Test
    void walksAllStagesUpAndDownAndSwitchesConsensusInTwoPhases() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "walk")
                        .create("{stage: 0, replicas: 5, rollout: {soak: 0s, verify: 1s, steps: ['100%']}}")
                        .run(5)) {
            cluster.awaitCondition("Ready", "True");
            String workload = cluster.workload().get().getMetadata().getResourceVersion();
            cluster.edit("{stage: 4}");
            awaitStage(cluster, 4);
            cluster.awaitCondition("Ready", "True");

            assertThat(cluster.nodes.agents())
                    .allSatisfy(agent -> assertThat(agent.modes())
                            .containsExactly(
                                    "http bully",
                                    "hybrid bully",
                                    "swim bully",
                                    "swim bully with Raft",
                                    "swim hybrid with Raft",
                                    "swim hybrid with Raft",
                                    "swim raft with Raft"));
            assertThat(cluster.status().consensus())
                    .isEqualTo(new ConsensusStatus(
                            "raft", "walk-0", 1L, "raft", 3L, List.of("walk-0", "walk-1", "walk-2"), false));
            assertThat(cluster.status().history())
                    .extracting(HistoryEntry::stage)
                    .containsExactly(4, 3, 2, 1, 0);

            cluster.edit("{stage: 0}");
            awaitStage(cluster, 0);
            assertThat(cluster.nodes.agents())
                    .allSatisfy(agent -> assertThat(agent.modes()).hasSize(8).endsWith("http bully"));
            cluster.awaitStatus("Bully decides", status -> status.consensus().fallbackActive());
            assertThat(cluster.workload().get().getMetadata().getResourceVersion())
                    .isEqualTo(workload);
        }
    }

    @Test
    void lostDataIsSaidAndTheRecoveryGenerationReachesEveryAgent() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "lost")
                        .create("{stage: 0, replicas: 3, consensus: {mode: raft}}")
                        .run(3)) {
            cluster.awaitCondition("DataLoss", "False");
            cluster.nodes.agents().forEach(agent -> agent.failRaft("Data loss: a majority of the disks is gone", true));
            cluster.awaitCondition("DataLoss", "True");
            // The agents fail one after the other: a look between them names those that it saw.
            await("all three are named")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    cluster.condition("DataLoss").getMessage())
                            .startsWith("lost-0, lost-1, lost-2: ")
                            .contains("a majority of the disks is gone", "spec.consensus.recoveryGeneration to 1"));
            await("the event")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("DataLoss").size() == 1);

            cluster.edit("{consensus: {recoveryGeneration: 1}}");
            await("the recovery generation")
                    .atMost(PATIENCE)
                    .until(() -> cluster.nodes.agents().stream()
                            .allMatch(agent -> "1".equals(agent.key("RINGRIFT_RAFT_RECOVERY_GENERATION"))));
            cluster.nodes.agents().forEach(agent -> agent.failRaft(null, false));
            cluster.awaitCondition("DataLoss", "False");
            await("the event")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("DataRecovered").size() == 1);
        }
    }

    @Tag("long")
    @Test
    void stateThatWentWithAllDisksIsSaidBeforeTheAgentsGoOn() {
        String namespace = api.newNamespace();
        String group = "1-0000000a";
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "forgotten")
                        .create("{stage: 0, replicas: 3, consensus: {mode: raft}}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            cluster.nodes.agents().forEach(agent -> agent.holdState(group));
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_GROUP", group::equals);

            cluster.nodes.agents().forEach(agent -> agent.loseState(group));
            await("an agent may go on")
                    .atMost(PATIENCE)
                    .until(() -> cluster.nodes.agents().stream()
                            .anyMatch(agent -> agent.key("RINGRIFT_RAFT_STATE_GROUP") == null));
            assertThat(cluster.condition("DataLoss").getStatus()).isEqualTo("True");
            assertThat(cluster.condition("DataLoss").getReason()).isEqualTo("StateIsNew");
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_LOST", lost -> lost != null && lost.startsWith(group + "@"));
            await("the event")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("DataLoss").size() == 1);

            cluster.awaitStatus(
                    "the row", status -> "DataLoss".equals(status.summary().rollout()));
            assertThat(cluster.condition("Degraded").getReason()).isEqualTo("DataLoss");
            assertThat(cluster.status().conditions())
                    .noneMatch(condition -> condition.getType().equals("Stalled"));
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_REQUIRED", group::equals);

            String since = cluster.status().replicatedState().lost().since();
            cluster.annotate("ringrift.io/data-loss-acknowledged", since);
            cluster.awaitCondition("DataLoss", "False");
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_LOST", Objects::isNull);
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_REQUIRED", Objects::isNull);
            await("the event of the end")
                    .atMost(PATIENCE)
                    .until(() -> cluster.events("DataLossAcknowledged").size() == 1);
        }
    }

    @Tag("long")
    @Test
    void aStateThatWentBackIsReportedUntilItIsAcknowledged() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "past")
                        .create("{stage: 0, replicas: 3, consensus: {mode: raft, fenceFloor: 4000000000000000}}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            awaitKey(cluster, "RINGRIFT_FENCE_FLOOR", "4000000000000000"::equals);
            cluster.nodes.agents().forEach(agent -> {
                agent.holdState(GROUP);
                agent.follow("past-0", 100);
            });
            await("the position")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cluster.status().replicatedState().position().epoch() == 100);
            assertThat(cluster.condition("DataLoss").getStatus()).isEqualTo("False");

            cluster.nodes.agents().forEach(agent -> {
                agent.commitUpTo(41);
                agent.follow("past-0", 4_000_000_000_001_002L);
            });
            cluster.awaitCondition("DataLoss", "True");
            assertThat(cluster.condition("DataLoss").getReason()).isEqualTo("StateWentBack");

            cluster.annotate(
                    "ringrift.io/data-loss-acknowledged",
                    cluster.status().replicatedState().lost().since());
            cluster.awaitCondition("DataLoss", "False");
        }
    }

    /** As a GitOps tool does that replaces a resource; here the operator is replaced in between. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void aResourceThatIsMadeAgainGoesOnWithWhatItsNameIsKnownFor(boolean operatorSeesItGo) {
        String namespace = api.newNamespace();
        var former = new TestCluster(client, namespace, "again");
        long epoch;
        String noted;
        try (var _ = RunningOperator.in(api, namespace)) {
            former.create(AGAIN).run(3);
            former.awaitCondition("Ready", "True");
            former.nodes.agents().forEach(agent -> agent.holdState(GROUP));
            await("its note").atMost(PATIENCE).until(() -> noted(namespace).contains(GROUP));
            epoch = former.status().consensus().epoch();
            noted = noted(namespace);
            if (operatorSeesItGo) {
                former.close();
                await("when it was deleted")
                        .atMost(PATIENCE)
                        .until(() -> !noted(namespace).equals(noted));
            }
        }
        if (!operatorSeesItGo) {
            former.close();
        }
        collectGarbage(namespace);
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "again")
                        .create(AGAIN)
                        .run(3)) {
            awaitKey(cluster, "RINGRIFT_RAFT_STATE_GROUP", GROUP::equals);
            assertThat(cluster.status().consensus().epoch()).isEqualTo(epoch);
            assertThat(cluster.status().rollout().generation())
                    .as("so that agents without memory count from above that epoch")
                    .isGreaterThanOrEqualTo(2);

            assertThat(cluster.nodes.mounted()).doesNotContainKey("RINGRIFT_RAFT_STATE_REQUIRED");
            cluster.nodes.agents().forEach(agent -> agent.loseState(GROUP));
            cluster.awaitEvent("StateEnded", "empty state");
            assertThat(cluster.awaitCondition("DataLoss", "False")
                            .replicatedState()
                            .lost())
                    .isNull();
        }
    }

    /** What is remembered of the cluster {@code again}. */
    private static String noted(String namespace) {
        return Optional.ofNullable(client.configMaps()
                        .inNamespace(namespace)
                        .withName("former-clusters")
                        .get())
                .map(map -> map.getData().get(namespace + ".again"))
                .orElse("");
    }

    /** No controller does it here. */
    private static void collectGarbage(String namespace) {
        client.apps().statefulSets().inNamespace(namespace).delete();
        client.pods().inNamespace(namespace).withGracePeriod(0).delete();
        client.services().inNamespace(namespace).delete();
        client.configMaps().inNamespace(namespace).withName("again-runtime").delete();
        client.secrets().inNamespace(namespace).delete();
        client.policy().v1().podDisruptionBudget().inNamespace(namespace).delete();
        client.network().v1().networkPolicies().inNamespace(namespace).delete();
    }

    private static void awaitKey(TestCluster cluster, String key, Predicate<String> wanted) {
        await(key)
                .atMost(PATIENCE)
                .until(() -> cluster.nodes.agents().stream()
                        .map(agent -> agent.key(key))
                        .allMatch(wanted));
    }

    @Test
    void votersOfARunningGroupChangeInTwoPhases() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "voters")
                        .create("{stage: 0, replicas: 5, consensus: {mode: raft}, rollout: {verify: 1s}}")
                        .run(5)) {
            cluster.awaitCondition("Ready", "True");
            cluster.edit("{consensus: {voterNames: [voters-2, voters-3, voters-4]}}");
            cluster.awaitStatus(
                    "both",
                    status -> status.rollout().nextVoters().equals(List.of("voters-2", "voters-3", "voters-4")));
            await("all five")
                    .atMost(PATIENCE)
                    .until(() -> "voters-0,voters-1,voters-2,voters-3,voters-4"
                            .equals(cluster.nodes.agent(0).key("RAFT_VOTERS")));
            cluster.awaitStatus(
                    "the new ones",
                    status -> status.rollout().voters().equals(List.of("voters-2", "voters-3", "voters-4")));
            assertThat(cluster.nodes.agents())
                    .extracting(agent -> agent.key("RAFT_VOTERS"))
                    .containsOnly("voters-2,voters-3,voters-4");
            assertThat(cluster.status().history().getFirst().reason()).isEqualTo("VotersChanged");
        }
    }

    @Tag("long")
    @Test
    void aVotersPodStaysUntilTheGroupHasLetItGo() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "smaller")
                        .create("{stage: 0, replicas: 3, consensus: {mode: raft}, rollout: {verify: 2s}}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            cluster.edit("{replicas: 1}");
            cluster.awaitStatus(
                    "the voters go first",
                    status -> status.rollout().nextVoters().equals(List.of("smaller-0")));
            assertThat(cluster.workload().get().getSpec().getReplicas()).isEqualTo(3);
            cluster.awaitStatus(
                    "the group has let them go",
                    status -> status.rollout().voters().equals(List.of("smaller-0")));
            await("the pods after them")
                    .atMost(PATIENCE)
                    .until(() -> cluster.workload().get().getSpec().getReplicas() == 1);
            assertThat(cluster.nodes.agent(0).key("RAFT_VOTERS")).isEqualTo("smaller-0");
        }
    }

    @Tag("long")
    @Test
    void anotherOperatorGoesOnWhereTheFirstWasKilled() {
        String namespace = api.newNamespace();
        try (var cluster = new TestCluster(client, namespace, "resume")) {
            try (var _ = RunningOperator.in(api, namespace)) {
                cluster.create("{stage: 0, replicas: 3, rollout: {soak: 0s, verify: 5s, steps: ['1', '100%']}}")
                        .run(3);
                cluster.awaitCondition("Ready", "True");
                cluster.edit("{stage: 1}");
                cluster.awaitStatus("the gates watch", status -> status.phase() == Phase.VERIFYING);
            }
            long generation = cluster.status().rollout().generation();
            try (var _ = RunningOperator.in(api, namespace)) {
                await("stage 1")
                        .atMost(PATIENCE)
                        .until(() -> Integer.valueOf(1).equals(cluster.status().stage()));
            }
            assertThat(cluster.status().rollout().generation()).isEqualTo(generation);
            assertThat(modes(cluster)).containsOnly("hybrid");
            assertThat(cluster.events("StageStarted")).hasSize(1);
        }
    }

    @Tag("long")
    @Test
    void theAnnotationHoldsHurriesAndGivesUp() {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(client, namespace, "annotated")
                        .create("{stage: 0, replicas: 3, rollout: {soak: 1h, verify: 1s, steps: ['1', '100%']}}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            cluster.edit("{stage: 3}");
            cluster.awaitStatus(
                    "the soak of stage 1", status -> status.rollout().message().contains("not before"));
            assertThat(cluster.status().rollout().message())
                    .matches(
                            "stage 2 of 3 not before \\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ; .*rollout.soak.*promote");

            cluster.annotate("ringrift.io/rollout", "promote");
            await("stage 2")
                    .atMost(PATIENCE)
                    .until(() -> Integer.valueOf(2).equals(cluster.status().stage()));
            await("the annotation is gone").atMost(PATIENCE).until(() -> annotation(cluster) == null);
            cluster.awaitStatus("the next soak", status -> status.phase() == Phase.SOAKING);

            cluster.annotate("ringrift.io/rollout", "pause");
            cluster.awaitStatus("held", status -> status.phase() == Phase.PAUSED);
            cluster.edit("{stage: 0}");
            await("down though held")
                    .atMost(PATIENCE)
                    .until(() -> Integer.valueOf(0).equals(cluster.status().stage()));
            assertThat(modes(cluster)).containsOnly("http");

            cluster.annotate("ringrift.io/rollout", "faster");
            cluster.awaitCondition("Degraded", "True");
            assertThat(cluster.condition("Degraded").getMessage()).contains("faster", "pause, promote or abort");
        }
    }

    private static void awaitStage(TestCluster cluster, int stage) {
        await("stage " + stage)
                .atMost(PATIENCE)
                .until(() -> Integer.valueOf(stage).equals(cluster.status().stage()));
    }

    private static Iterable<String> modes(TestCluster cluster) {
        return cluster.nodes.agents().stream()
                .map((FakeAgent agent) -> agent.key("RINGRIFT_MEMBERSHIP_MODE"))
                .toList();
    }

    private static String annotation(TestCluster cluster) {
        var annotations = cluster.get().getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get("ringrift.io/rollout");
    }
}
