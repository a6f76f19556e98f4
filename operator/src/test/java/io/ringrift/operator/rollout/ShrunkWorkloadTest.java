package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The owner of a workload removes voters' pods without waiting for Raft. */
class ShrunkWorkloadTest {
    private final Script script = new Script();

    @BeforeEach
    void shrinkToTwo() {
        script.foreignWorkload = true;
        script.settleAt(4);
        script.nodes = List.of("n-1", "n-0");
        script.voters = List.of("n-0");
    }

    @Test
    void theChangeOfVotersDoesNotWaitForThePodsThatAreGone() {
        assertThat(script.step().assignment().base().voters()).containsExactly("n-0");
        script.settle();
        assertThat(script.agents.group()).containsExactly("n-0");
        assertThat(script.story).doesNotContain("RollbackStarted");
    }

    @Test
    void votersThatWereRemovedWhileRaftWasOffAreNamedWithTheWayOut() {
        script.raftHasRun = true;
        script.target = 2;
        script.settleAt(2);
        script.nodes = List.of("n-0");
        script.obeying = Set.of("n-0");
        script.target = 3;
        script.untilMessage("will not be retried");
        assertThat(script.last.message()).contains("without n-1, n-2: scale the StatefulSet to 3 replicas");

        script.nodes = List.of("n-2", "n-1", "n-0");
        script.obeying = Set.copyOf(script.nodes);
        script.settleAt(3);
        assertThat(script.agents.group()).containsExactly("n-0");
    }

    @Test
    void aLostMajorityNamesTheWayOutAndEndsWhenThePodsReturn() {
        script.nodes = List.of("n-0");
        script.agents.raftTrouble.put("n-0", "Raft has no leader");
        script.untilMessage("only while 2 of n-0, n-1, n-2 run: scale it up again");
        assertThat(script.state.failure()).isEmpty();

        script.agents.raftTrouble.clear();
        script.nodes = List.of("n-2", "n-1", "n-0");
        script.voters = List.of("n-0", "n-1", "n-2");
        script.settle();
        assertThat(script.story).doesNotContain("RollbackStarted");
    }
}
