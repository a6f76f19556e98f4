package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft starts again from the disks that hold its group, whoever was named as a voter in between. */
class VoterEditsTest {
    private SimulatedOperator operator = new SimulatedOperator(VoterSpec.FIRST.yaml(true));

    @BeforeEach
    void start() {
        operator.until(operator::isSettled);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aChangeIsRevertedTogetherWithTheStage(int steps) {
        edit(VoterSpec.of(4, 5, 2, 3, 4), steps);
        edit(VoterSpec.of(2, 3), 1);
        assertThat(operator.world.queueIsOn())
                .as("the stage is lowered at once")
                .isFalse();
        operator.steps(5);
        operator.world.assertStateCanComeBack();
        reach(VoterSpec.FIRST);
    }

    @Test
    void theVotersAreEditedTwiceWhileRaftIsOff() {
        edit(VoterSpec.of(2, 5), 5);
        edit(VoterSpec.of(2, 5, 1, 2, 3), 5);
        edit(VoterSpec.of(2, 5, 2, 3, 4), 5);
        reach(VoterSpec.of(4, 5, 2, 3, 4));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void aNewVoterThatNeverGotANodeIsNotAwaitedAfterTheRevert(int stage) {
        operator.world.unschedulable.add("demo-4");
        edit(VoterSpec.of(4, 5, 2, 3, 4), 5);
        edit(VoterSpec.of(stage, 3), 5);
        reach(VoterSpec.FIRST);
    }

    @Test
    void newVotersWithoutANodeMayBeMostOfTheMembers() {
        reach(VoterSpec.of(4, 1));
        operator.world.unschedulable.addAll(List.of("demo-1", "demo-2"));
        edit(VoterSpec.of(4, 3), 5);
        edit(VoterSpec.of(2, 1), 5);
        reach(VoterSpec.of(4, 1));
    }

    @Test
    void aDeadVoterIsReplacedWhileRaftIsOff() {
        edit(VoterSpec.of(2, 5), 5);
        operator.world.unschedulable.add("demo-0");
        operator.world.delete("demo-0");
        edit(VoterSpec.of(4, 5, 1, 2, 3), 30);
        assertThat(operator.status().stage()).isEqualTo(4);
        assertThat(operator.world.group).containsExactly("demo-1", "demo-2", "demo-3");
    }

    @Test
    void anEmptyStateKeepsNoPodAndItsVotersReturnForRaft() {
        operator = new SimulatedOperator(VoterSpec.FIRST.yaml(true));
        operator.world.written = false;
        start();
        edit(VoterSpec.of(2, 1), 8);
        assertThat(operator.world.alive()).containsExactly("demo-0");
        reach(VoterSpec.of(4, 1));
    }

    private void removeTheMajority() {
        reach(VoterSpec.of(4, 5, 2, 3, 4));
        recordVoters("demo-0", "demo-1", "demo-2");
        edit(VoterSpec.of(2, 3), 5);
        assertThat(operator.world.alive()).hasSize(3);
    }

    @Test
    void removedPodsWithoutTheirDisksAreDataLossEvenAfterTheRollback() {
        removeTheMajority();
        operator.world.logs.removeAll(List.of("demo-3", "demo-4"));
        edit(VoterSpec.FIRST, 1);
        operator.until(() -> operator.status().rollout().failure() != null);
        operator.steps(5);
        assertThat(operator.condition("DataLoss").getStatus()).isEqualTo("True");
        assertThat(operator.condition("DataLoss").getMessage()).contains("recoveryGeneration to 1");
        assertThat(operator.events).doesNotContain("DataRecovered");
    }

    @Test
    void podsThatAnEarlierOperatorRemovedAreNamedAndBroughtBack() {
        removeTheMajority();
        edit(VoterSpec.FIRST, 1);
        operator.until(() -> operator.status().rollout().voters().contains("demo-4"));
        assertThat(operator.status().rollout().message())
                .contains("no majority without demo-3, demo-4", "spec.replicas: 5");
        reach(VoterSpec.FIRST);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void votersThatAnEarlierOperatorForgotStartRaft(int first) {
        edit(VoterSpec.of(2, 6), 5);
        recordVoters("demo-" + first, "demo-4", "demo-5");
        reach(VoterSpec.of(4, 6, first, 4, 5));
    }

    /** Writes the status as 0.7.0 did, which remembered only whom it had last told to vote. */
    private void recordVoters(String... voters) {
        var status = operator.status();
        operator.cluster.setStatus(status.withRollout(status.rollout().withVoters(List.of(voters))));
    }

    private void edit(VoterSpec spec, int steps) {
        operator.edit(spec.yaml(true));
        operator.steps(steps);
    }

    private void reach(VoterSpec spec) {
        operator.edit(spec.yaml(true));
        operator.until(() -> {
            assertThat(operator.status().rollout().failure()).isNull();
            return operator.isSettled();
        });
        assertThat(operator.world.group).containsExactlyElementsOf(operator.cluster.voterNames());
        assertThat(operator.events).doesNotContain("DataLoss");
    }
}
