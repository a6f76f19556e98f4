package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.ringrift.operator.rollout.soak.PodsState;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryTest {
    private final Script script = new Script();

    @BeforeEach
    void beginAStage() {
        script.settleAt(1);
        script.target = 2;
        script.until(Phase.CANARY);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void theEditsPodsComeFirstAndThenAWholeSoak(int soak) {
        abort();
        script.until(Phase.DEGRADED);
        edit(PodsState.OUTDATED);
        assertWaitsForPods();
        assertSoaks(soak);
        assertThat(script.story).containsExactly("AbortEnded", "StageStarted");
    }

    @Test
    void anEditDuringTheRollbackWaitsToo() {
        abort();
        edit(PodsState.OUTDATED);
        assertWaitsForPods();
        assertSoaks(0);
    }

    @Test
    void theFixForAFailureComesFirstToo() {
        script.agents.refusals.put("n-4", "refused");
        script.until(Phase.ROLLING_BACK);
        script.agents.refusals.clear();
        script.until(Phase.DEGRADED);
        edit(PodsState.OUTDATED);
        assertWaitsForPods();
        assertSoaks(300);
        assertThat(script.story).containsExactly("StageStarted");
    }

    @Test
    void anEditWithoutNewPodsSoaksAgainAndWaitsForNoUnreadyPod() {
        abort();
        script.until(Phase.DEGRADED);
        edit(PodsState.STARTING);
        assertSoaks(300);
    }

    @Test
    void promoteSkipsTheWait() {
        abort();
        edit(PodsState.OUTDATED);
        script.untilMessage(Retry.WAITING);
        script.directive = Directive.PROMOTE;
        assertThat(script.step().phase()).isEqualTo(Phase.CANARY);
    }

    @Test
    void settingTheRunningStageHoldsItAndKeepsItsSoak() {
        abort();
        var since = script.until(Phase.DEGRADED).state().healthySince();
        script.target = 1;
        edit(PodsState.OUTDATED);
        assertThat(script.step().phase()).isEqualTo(Phase.STABLE);
        assertThat(script.state.healthySince()).isPresent().isEqualTo(since);
    }

    private void abort() {
        script.directive = Directive.ABORT;
        script.step();
        script.directive = Directive.NONE;
    }

    private void edit(PodsState pods) {
        script.now = script.now.plus(Duration.ofDays(1));
        script.story.clear();
        script.specGeneration++;
        script.pods = pods;
    }

    private void assertWaitsForPods() {
        assertThat(script.step().message()).contains(Retry.WAITING);
        script.pods = PodsState.STARTING;
        script.now = script.now.plus(Duration.ofDays(1));
        assertThat(script.step().message()).contains(Retry.WAITING);
        script.pods = PodsState.SETTLED;
    }

    private void assertSoaks(int seconds) {
        script.soak = Duration.ofSeconds(seconds);
        Instant from = script.now;
        script.until(Phase.CANARY);
        assertThat(script.asked).isEqualTo(from.plus(script.soak));
    }
}
