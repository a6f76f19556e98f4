package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks with typos and wrong images, on our StatefulSet and on an adopted one. */
class WayBackTest {
    private static final String OURS =
            "work: {finishWithin: 12h, holdDrains: true}, template: {spec: {containers: [{name: w, image: w}]}}";
    private static final String ADOPTED = "workloadRef: {name: demo}";
    private static final String TYPO = "resources: {limits: {memory: 512m}}";

    private SimulatedOperator operator;
    private String workload;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTypoKeepsTheHoldsAndALowerStageActsEvenIfNoSpecWasRecorded(boolean upgraded) {
        start(OURS, "");
        operator.world.start("demo-2", Duration.ofDays(1));
        List<String> before = uids();
        edit(4, TYPO);
        if (upgraded) {
            operator.cluster.setStatus(operator.status().withAcceptedSpec(null));
        }
        operator.restart();
        operator.steps(5);
        assertThat(operator.evict("demo-2")).isFalse();

        edit(0, TYPO + ", image: other");
        operator.steps(3);
        assertThat(operator.status().stage()).isZero();

        edit(4, TYPO);
        operator.steps(20);
        assertThat(operator.status().consensus().mode()).isEqualTo("bully");
        assertThat(operator.condition("SpecAccepted").getMessage()).contains("512m", "the target stage is 0");
        assertThat(uids()).isEqualTo(before);
        assertThat(operator.events).doesNotContain("AgentUpdated");
    }

    @ParameterizedTest
    @ValueSource(strings = {OURS, ADOPTED})
    void anUndoneImageIsUndoneInPlaceUnderTheNameThatAWebhookGaveIt(String kind) {
        start(kind, "mirror/");
        operator.world.oldKubelets = true;
        List<String> before = uids();
        edit(2, "resources: {limits: {memory: 1Gi}}");
        operator.steps(10);
        assertThat(operator.events).doesNotContain("AgentUpdated");

        edit(2, "image: wrong");
        operator.steps(20);
        assertThat(operator.world.running()).hasSize(2);
        assertThat(operator.condition("Degraded").getMessage()).contains("image wrong");

        edit(4, "");
        operator.until(operator::isSettled);
        assertThat(operator.world.images()).containsOnly("mirror/" + Clusters.IMAGE);
        assertThat(uids()).isEqualTo(before);
    }

    @Test
    void aDrainWaitsForAVoterThatIsAboutToRestartInPlace() {
        startWithAPendingRestartOfDemo2();
        operator.drained.add("demo-1");
        operator.steps(3);
        operator.world.restartAgent("demo-2");

        assertTheQueueStaysOnUntilTheImageIsCorrected();
    }

    @Test
    void noVoterIsRestartedInPlaceWhileAnotherIsGone() {
        startWithAPendingRestartOfDemo2();
        operator.step();
        operator.world.delete("demo-1");

        assertTheQueueStaysOnUntilTheImageIsCorrected();
    }

    /** The queue returns just after the operator has given a pod an image that does not start. */
    private void startWithAPendingRestartOfDemo2() {
        start(OURS, "");
        operator.world.oldKubelets = true;
        edit(4, "image: wrong");
        String now = "" + operator.world.now.getEpochSecond();
        operator.world.setImage(
                "demo-2", "wrong", Map.of("ringrift.io/agent-updated", "0 wrong", "ringrift.io/agent-updated-at", now));
    }

    private void assertTheQueueStaysOnUntilTheImageIsCorrected() {
        operator.steps(20);
        assertThat(operator.world.queueIsOn()).isTrue();

        edit(4, "");
        operator.until(operator::isSettled);
        assertThat(operator.events).doesNotContain("DataLoss");
    }

    @Test
    void anAdoptedTemplateWaitsForTheQueueAndForTheJobThatSurvived() {
        start(ADOPTED, "");
        operator.world.start("demo-1", Duration.ofMinutes(10));
        List<String> before = uids();
        edit(2, "image: repaired");
        operator.steps(30);
        assertThat(operator.world.images()).containsOnly("repaired");
        assertThat(ClusterModel.agentImageIn(adopted().stored)).contains(Clusters.IMAGE);
        assertThat(operator.status().disruptions())
                .hasSize(3)
                .allMatch(pod -> pod.waitsFor().equals("StateCopy"));

        edit(4, "image: repaired");
        operator.steps(30);
        assertThat(uids()).isEqualTo(before);
        assertThat(operator.condition("PodsUpdated").getMessage()).contains("demo-1 may finish");

        operator.until(operator::isSettled);
        assertThat(uids()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void aRollbackHoldsNoReleaseBackAndRaftRunsOnlyUntilTheLastVoterHasTheLog() {
        start(ADOPTED, "");
        edit(4, "image: faulty");
        operator.until(() -> operator.world.alive().size() == 2);
        edit(0, "image: faulty");
        // The second release begins while Raft is off.
        for (int release = 0; release < 2; release++) {
            adopted().deploy();
            operator.steps(30);
            assertThat(operator.world.pods.values()).allMatch(adopted()::runsLastRelease);
            assertEveryVoterHasTheLogAndRaftIsOff();
        }
    }

    @Test
    void theOwnersPartitionHaltsAnUpdateOfTheAgent() {
        start(ADOPTED, "");
        edit(4, "resources: {limits: {memory: 1Gi}}");
        operator.until(() -> operator.world.alive().size() == 2);
        adopted().setPartition(3);
        edit(0, "resources: {limits: {memory: 1Gi}}");
        operator.steps(30);
        assertThat(operator.condition("PodsUpdated").getMessage()).contains("has the partition 3");
        assertEveryVoterHasTheLogAndRaftIsOff();
    }

    @Test
    void aLostAnnotationKeepsTheAgentOfAClusterWithState() {
        start(ADOPTED, "");
        List<String> before = uids();
        adopted().invite(false);
        operator.steps(10);
        assertThat(operator.condition("Degraded").getMessage()).contains("ringrift.io/remove-agent=demo");
        adopted().invite(true);
        operator.until(operator::isSettled);
        assertThat(uids()).isEqualTo(before);
    }

    private void assertEveryVoterHasTheLogAndRaftIsOff() {
        assertThat(operator.world.logs).hasSize(3);
        assertThat(operator.world.agents.values())
                .noneMatch(agent -> agent.modes().raftEnabled());
        assertThat(operator.events).doesNotContain("DataLoss");
    }

    private void start(String kind, String mirror) {
        workload = kind;
        operator = new SimulatedOperator(spec(4, ""));
        operator.acceptsAnyImage = true;
        operator.world.mirror = mirror;
        operator.until(operator::isSettled);
        operator.steps(3);
    }

    private SimulatedStatefulSet adopted() {
        return operator.world.adopted.orElseThrow();
    }

    private void edit(int stage, String agent) {
        operator.edit(spec(stage, agent));
    }

    private String spec(int stage, String agent) {
        return "{stage: %d, rollout: {soak: 0s, verify: 1s}, agent: {%s}, %s}".formatted(stage, agent, workload);
    }

    private List<String> uids() {
        return operator.world.pods.values().stream()
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }
}
