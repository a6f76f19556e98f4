package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.model.PodAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspensionTest {
    private static final String WORK = "work: {finishWithin: 10m, holdDrains: true}";
    private static final List<String> VOTERS = List.of("demo-0", "demo-1", "demo-2");

    private SimulatedOperator operator;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"2 | awaitReadiness: true | Stage", "4 | consensus: {mode: bully} | ModeOverride"})
    void aRollTakesEveryPodButTheCopiesAndEndsWhenTheQueueIsBack(int stage, String more, String cause) {
        start(5, "");
        List<String> before = uids(VOTERS);

        operator.edit(spec(stage, 5, "second", more));
        operator.steps(40);

        assertThat(uids(VOTERS)).isEqualTo(before);
        assertThat(operator.status().summary().queue()).isEqualTo("Suspended");
        assertThat(operator.condition("QueueSuspended").getReason()).isEqualTo(cause);
        assertThat(operator.condition("PodsUpdated").getMessage())
                .contains("2 of 5", "spec.consensus.shadow", "spec.ephemeralState");
        assertThat(VOTERS).noneMatch(operator::evict);
        assertThat(operator.evict("demo-4")).isTrue();

        operator.edit(spec(4, 5, "second", ""));
        operator.until(operator::isSettled);
        assertThat(uids(VOTERS)).doesNotContainAnyElementsOf(before);
        assertThat(operator.events).containsSubsequence("QueueSuspended", "QueueResumed");
    }

    @Test
    void aClusterThatStoredNothingRollsAsBefore() {
        operator = new SimulatedOperator(spec(4, 3, "first", ""));
        operator.world.written = false;
        operator.until(operator::isSettled);

        operator.edit(spec(2, 3, "second", ""));
        operator.until(operator::isSettled);

        assertThat(operator.status().summary().queue()).isEqualTo("Off");
    }

    @Test
    void theShadowLetsTheRollGoOnAndKeepsTheState() {
        start(3, "");
        operator.edit(spec(2, 3, "second", ""));
        operator.steps(10);

        operator.edit(spec(2, 3, "second", "consensus: {shadow: true}"));
        operator.until(() -> {
            operator.world.assertStateCanComeBack();
            return operator.isSettled();
        });

        assertThat(operator.status().suspension().copies())
                .extracting(SuspensionStatus.Copy::uid)
                .isEqualTo(uids(VOTERS));
        assertThat(operator.events).doesNotContain("DataLoss");
    }

    @Test
    void ephemeralStateReleasesTheCopiesUnlessTheyAreOnTheirWayToVolumes() {
        start(3, "");
        operator.edit(spec(0, 3, "second", "ephemeralState: true, storage: {size: 1Gi}"));
        operator.steps(20);
        assertThat(operator.world.logs).hasSize(3);

        operator.edit(spec(0, 3, "second", "ephemeralState: true"));
        operator.until(operator::isSettled);
        assertThat(operator.world.logs).isEmpty();
        assertThat(operator.status().summary().queue()).isEqualTo("Off");
    }

    @Test
    void eachLostCopyIsReportedAtOnceAndTheLastOneIsStillKept() {
        start(3, "");
        operator.edit(spec(2, 3, "first", ""));
        operator.steps(3);

        operator.world.delete("demo-2");
        operator.steps(3);
        assertThat(operator.events).containsOnlyOnce("StateCopyLost").doesNotContain("DataLoss");

        operator.world.delete("demo-1");
        operator.step();
        assertThat(operator.condition("DataLoss").getMessage()).contains("only at demo-0", "recoveryGeneration to 1");
        assertThat(operator.evict("demo-0")).isFalse();

        operator.world.delete("demo-0");
        operator.step();
        assertThat(operator.condition("DataLoss").getReason()).isEqualTo("StateIsNew");
    }

    @Test
    void oneEditThatSwitchesRaftOffAndScalesInKeepsTheVotersEvenWithVolumes() {
        String storage = "storage: {size: 1Gi}";
        start(5, storage);

        operator.edit(spec(4, 1, "first", storage + ", consensus: {mode: bully}"));
        operator.steps(10);

        assertThat(operator.world.alive()).isEqualTo(VOTERS);
        assertThat(operator.condition("Progressing").getMessage()).contains("cannot remove demo-1, demo-2");
    }

    @Test
    void aJobKeepsItsDeadlineThroughALowerStageAndARestartAndGoesAtIt() {
        String more = WORK + ", storage: {size: 1Gi}";
        start(3, more);
        operator.world.start("demo-2", Duration.ofDays(1));
        operator.edit(spec(4, 3, "second", more));
        operator.until(() -> operator.deadlines().containsKey("demo-2"));
        Instant deadline = operator.deadlines().get("demo-2");

        operator.edit(spec(0, 3, "second", more));
        operator.step();
        operator.restart();
        operator.steps(40);

        assertThat(operator.deadlines()).isEqualTo(Map.of("demo-2", deadline));
        assertThat(operator.evict("demo-2")).isFalse();
        assertThat(operator.status().rollout().message()).contains("7 pending, 1 running on demo-2");
        operator.until(operator.world.jobs::isEmpty);
        assertThat(operator.world.now).isBetween(deadline, deadline.plusSeconds(15));
    }

    @Test
    void everyOlderPodCountsAsBusyIfNoVoterRemembers() {
        String more = WORK + ", storage: {size: 1Gi}";
        start(3, more);
        operator.edit(spec(2, 3, "second", more));
        operator.step();
        operator.world.remembering.clear();

        operator.steps(20);

        assertThat(operator.deadlines()).containsOnlyKeys(VOTERS);
        assertThat(operator.condition("QueueSuspended").getMessage()).contains("every older pod counts as busy");
    }

    @Test
    void aHeldDrainShowsInProgressingAndInTheMessage() {
        start(3, WORK);
        operator.world.start("demo-1", Duration.ofDays(1));
        operator.drained.add("demo-1");

        operator.steps(4);

        assertThat(operator.condition("Progressing").getReason()).isEqualTo("DrainHeld");
        assertThat(operator.status().rollout().message())
                .contains(
                        "A node drain waits for demo-1",
                        "until " + operator.deadlines().get("demo-1"));
    }

    @Test
    void aRepairedAgentReachesKeptPodsInPlaceOneAtATime() {
        start(3, "");
        List<String> before = uids(VOTERS);
        operator.edit(spec(0, 3, "first", "agent: {image: repaired}, storage: {size: 1Gi}"));

        operator.until(() -> operator.events.contains("AgentUpdated"));
        operator.steps(2);
        assertThat(operator.events).containsOnlyOnce("AgentUpdated");
        operator.steps(20);

        assertThat(uids(VOTERS)).isEqualTo(before);
        assertThat(operator.world.pods.values())
                .extracting(pod -> PodAgent.in(pod.getSpec()).orElseThrow().getImage())
                .containsOnly("repaired");
    }

    private void start(int replicas, String more) {
        operator = new SimulatedOperator(spec(4, replicas, "first", more));
        operator.until(operator::isSettled);
        operator.steps(3);
    }

    private List<String> uids(List<String> members) {
        return members.stream()
                .map(member -> operator.world.pods.get(member).getMetadata().getUid())
                .toList();
    }

    private static String spec(int stage, int replicas, String version, String more) {
        return """
                {stage: %d, replicas: %d, rollout: {soak: 0s, verify: 1s, steps: ["100%%"]},
                 template: {spec: {containers: [{name: worker, image: %s}]}}, %s}
                """.formatted(stage, replicas, version, more);
    }
}
