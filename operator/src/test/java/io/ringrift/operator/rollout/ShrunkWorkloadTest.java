package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
