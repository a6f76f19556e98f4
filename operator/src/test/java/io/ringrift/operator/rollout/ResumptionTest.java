package io.ringrift.operator.rollout;

import static io.ringrift.operator.rollout.SimulatedAgents.LADDER;
import static io.ringrift.operator.rollout.SimulatedAgents.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.MembershipMode;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.rollout.config.RunningConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A resource without a status whose cluster has run before. */
class ResumptionTest {
    private final Script script = new Script();

    @Test
    void noAgentIsSwitchedBackWheneverOnTheWayUpTheStatusIsLost() {
        for (int seconds = 1; seconds < 340; seconds += 7) {
            var walk = new Script();
            walk.target = 4;
            for (int second = 0; second < seconds; second++) {
                walk.step();
            }
            Assignment before = walk.last.assignment();
            List<RunningConfig> shown = NODES.stream()
                    .map(node -> new RunningConfig(
                            node,
                            before.generationOf(node),
                            before.settingOf(node).modes(LADDER),
                            walk.voters,
                            0))
                    .toList();
            walk.state = new Resumption(walk.spec(), walk.now).from(shown).state();

            Assignment after = walk.step().assignment();
            for (String node : NODES) {
                Modes had = before.settingOf(node).modes(LADDER);
                assertThat(after.settingOf(node).decidingStage())
                        .isGreaterThanOrEqualTo(before.settingOf(node).decidingStage());
                assertThat(after.settingOf(node).modes(LADDER).raftEnabled()).isEqualTo(had.raftEnabled());
                assertThat(after.generationOf(node)).isGreaterThan(before.generationOf(node));
            }
            assertThat(after.decidingStage()).isEqualTo(before.decidingStage());
            walk.settleAt(4);
        }
    }

    @Test
    void theNewestConfigurationCounts() {
        script.target = 4;
        assertThat(resume(running(5, Modes.ofStage(2)), running(9, Modes.ofStage(4)))
                        .stage())
                .isEqualTo(4);
        assertThat(resume(running(9, Modes.ofStage(0)), running(5, Modes.ofStage(4)))
                        .stage())
                .isZero();
    }

    @Test
    void aHigherStageInTheSpecSoaksAndALowerOneApplies() {
        script.soak = Duration.ofHours(24);
        script.target = 4;
        script.state = resume(running(9, Modes.ofStage(2)));
        assertThat(script.step().phase()).isEqualTo(Phase.SOAKING);
        assertThat(script.last.assignment().decidingStage()).isEqualTo(2);

        script.target = 1;
        script.state = resume(running(19, Modes.ofStage(2)));
        assertThat(script.step().assignment().decidingStage()).isEqualTo(1);
    }

    @Test
    void modesThatBelongToNoStageCountAsTheStageThatKeepsThem() {
        script.target = 4;
        assertThat(resume(running(9, new Modes(false, MembershipMode.HTTP, true, ConsensusMode.RAFT)))
                        .stage())
                .isEqualTo(4);
    }

    @Test
    void theFormerVotersStayUntilTheyHaveHandedOver() {
        script.target = 4;
        script.state = resume(running(9, Modes.ofStage(4)));
        script.voters = List.of("n-3");
        assertThat(script.step().assignment().base().voters()).containsExactly("n-0", "n-1", "n-2", "n-3");
    }

    @Test
    void aResumedStageDoesNotFallBack() {
        script.target = 4;
        script.state = new Resumption(script.spec(), script.now)
                .atTarget("its volumes exist")
                .state();
        NODES.forEach(node -> script.agents.raftTrouble.put(node, "set it to 1."));
        for (int second = 0; second < 1_000; second++) {
            assertThat(script.step().assignment().decidingStage()).isEqualTo(4);
        }
        assertThat(script.last.message()).containsOnlyOnce("set it to 1");
    }

    private RolloutState resume(RunningConfig... shown) {
        return new Resumption(script.spec(), script.now).from(List.of(shown)).state();
    }

    private RunningConfig running(long generation, Modes modes) {
        return new RunningConfig("a test", generation, modes, script.voters, 0);
    }
}
