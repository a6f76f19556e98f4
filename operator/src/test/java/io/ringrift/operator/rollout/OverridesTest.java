package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.QueryResults.Result;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shadows and the spec's own modes, in a cluster that has other problems. */
class OverridesTest {
    @Test
    void aBrokenShadowHoldsNoStageBelowRaft() {
        Script script = withBrokenShadow();
        script.settleAt(2);
        script.target = 3;
        assertThat(script.until(Phase.DEGRADED).message()).contains("stage 3, prepare", "the port is blocked");
    }

    @Test
    void aChangeOfVotersIsVerifiedInTheShadowToo() {
        Script script = withBrokenShadow();
        script.settle();
        script.voters = List.of("n-0", "n-1", "n-3");
        assertThat(script.until(Phase.DEGRADED).message()).contains("the port is blocked");
    }

    @ParameterizedTest
    @EnumSource(Directive.class)
    void aLowerModeOrStageActsAtOnceAtAnyPointOfARollout(Directive directive) {
        for (int seconds = 1; seconds < 400; seconds += 7) {
            var script = new Script();
            script.neverRan = seconds % 2 == 0;
            script.target = 4;
            for (int second = 0; second < seconds; second++) {
                script.step();
            }
            var down = new Result(Outcome.ERROR, "no answer");
            script.queries = new QueryResults(down, down);
            script.consent = Optional.of(HookVerdict.UNASKED);
            script.directive = directive;
            script.agents.fallbacks.put("n-2", "UDP is blocked");
            long before = script.step().state().generation();

            override(script, modes -> new Modes(modes.swimEnabled(), modes.membership(), false, ConsensusMode.BULLY));
            Assignment overridden = script.step().assignment();
            assertThat(script.nodes).allMatch(node -> overridden.generationOf(node) > before);

            script.target = 0;
            script.step();
            assertThat(script.nodes)
                    .allMatch(node -> script.agents.setting(node).orElseThrow().stage() == 0);
        }
    }

    private static Script withBrokenShadow() {
        var script = new Script();
        override(script, modes -> new Modes(modes.swimEnabled(), modes.membership(), true, modes.consensus()));
        script.agents.raftTrouble.put("n-1", "the port is blocked");
        return script;
    }

    private static void override(Script script, UnaryOperator<Modes> change) {
        script.agents.ladder = SimulatedAgents.LADDER.stream().map(change).toList();
        script.content = "overridden";
    }
}
