package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutSpec;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.model.Incident;
import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.QueryResults.Result;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.ringrift.operator.rollout.soak.SoakProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster at stage 1 with a soak of 300 s, which tolerates 30 s of trouble and five incidents. */
class SoakTest {
    private static final Result FIRING = new Result(Outcome.SERIES, "it returns 1 series");
    private static final Result DOWN = new Result(Outcome.ERROR, "Prometheus did not answer");

    private static final QueryResults QUIET = new QueryResults(Result.EMPTY, Result.EMPTY);

    private final Script script = new Script();
    private Instant start;

    @BeforeEach
    void settle() {
        script.soak = Duration.ofMinutes(5);
        script.settleAt(1);
        script.story.clear();
        start = script.state.healthySince().orElseThrow();
        script.target = 2;
    }

    @Test
    void shortTroublesAddUp() {
        for (int round = 0; round < 100; round++) {
            trouble(8);
            pass(2);
        }
        assertThat(script.story).contains("SoakRestarted").doesNotContain("StageStarted");
        assertThat(script.last.message()).contains("unhealthy for more than 30 s in total", "UDP is blocked");
    }

    @Test
    void theSixthIncidentRestartsItAndItThenTakesItsWholeTime() {
        for (int round = 0; round < 5; round++) {
            stall();
        }
        assertThat(script.story).isEmpty();
        assertThat(script.last.message()).contains("5 incidents; n-3 was declared dead at 2026-01-01T00:02");

        stall();
        assertThat(script.story).containsExactly("SoakRestarted");
        assertThat(script.last.message()).contains("6 incidents, but spec.rollout.maxIncidents is 5");
        Instant restarted = script.state.healthySince().orElseThrow();
        script.until(Phase.CANARY);
        assertThat(script.asked).isEqualTo(restarted.plus(script.soak));
    }

    @Test
    void rollsAndTheShadowCountForNothing() {
        for (int pod = 0; pod < 5; pod++) {
            script.planned.add(script.now);
            trouble(20);
            stall();
            stall();
        }
        pass(20);
        script.incidents.add(new Incident("declared-dead", "n-1", true, script.now));
        script.step();
        assertThat(script.state.ledger().incidents()).isEmpty();
        script.until(Phase.CANARY);
        assertThat(script.asked).isEqualTo(start.plus(script.soak));
    }

    @Test
    void anotherOperatorNeitherLosesNorDoublesAnIncidentAndCountsNoTimeThatItWasDown() {
        stall();
        stall();
        trouble(1);
        script.state =
                RolloutRecord.read(RingRiftClusterStatus.UNKNOWN.withStage(1).withRollout(recorded()), 0);
        script.now = script.now.plusSeconds(150);
        script.incidents.replaceAll(seen ->
                new Incident(seen.kind(), seen.member(), false, seen.time().plusMillis(300)));
        pass(1);

        assertThat(script.story).isEmpty();
        assertThat(progress().evidence()).startsWith("180 s of 300 s; 2 incidents; n-3 was declared dead at ");
    }

    @Test
    void theLastStageIsWatchedAndNotLowered() {
        script.settleAt(2);
        pass(300);
        assertThat(progress().hasPassed()).isTrue();
        assertThat(progress().recheck()).isEmpty();
        for (int round = 0; round < 20; round++) {
            stall();
            pass(60);
        }
        assertThat(progress().hasPassed()).as("old incidents are forgotten").isTrue();

        for (int round = 0; round < 6; round++) {
            stall();
        }
        assertThat(progress().hasPassed()).isFalse();
        assertThat(script.story.getLast()).isEqualTo("SoakRestarted");
        assertThat(script.last.phase()).isEqualTo(Phase.STABLE);
        assertThat(script.state.stage()).isEqualTo(2);
    }

    @Test
    void failIfRestartsASoakAndFailsAStep() {
        pass(100);
        script.queries = new QueryResults(FIRING, Result.EMPTY);
        pass(400);
        assertThat(script.story).containsExactly("SoakRestarted");
        assertThat(script.last.message()).isEqualTo("stage 2 waits: it returns 1 series");

        script.queries = QueryResults.NONE;
        Instant resolved = script.now;
        script.until(Phase.CANARY);
        assertThat(script.asked).isEqualTo(resolved.plus(script.soak));

        script.queries = new QueryResults(FIRING, Result.EMPTY);
        assertThat(script.until(Phase.DEGRADED).message()).contains("it returns 1 series");
        assertThat(script.state.stage()).isEqualTo(1);
    }

    @Test
    void holdWhileKeepsAStageOnlyFromBeginning() {
        script.queries = new QueryResults(Result.EMPTY, FIRING);
        pass(400);
        assertThat(script.story).isEmpty();
        script.queries = QueryResults.NONE;
        assertThat(script.step().phase()).isEqualTo(Phase.CANARY);
        script.queries = new QueryResults(Result.EMPTY, FIRING);
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(2);
    }

    @Test
    void anUnreachablePrometheusHoldsBeyondTheDeadlineButNotTheWayDown() {
        script.until(Phase.CANARY);
        script.queries = new QueryResults(DOWN, Result.EMPTY);
        pass(1_000);
        trouble(3);
        pass(40);
        assertThat(script.story).containsExactly("StageStarted");
        assertThat(script.last.message()).endsWith("Prometheus did not answer");
        script.queries = QueryResults.NONE;
        script.settleAt(2);

        script.queries = new QueryResults(FIRING, DOWN);
        script.settleAt(1);
    }

    @Test
    void timeWithoutAnAnswerDoesNotCount() {
        script.target = 1;
        script.queries = QUIET;
        pass(99);
        script.queries = new QueryResults(DOWN, Result.EMPTY);
        pass(1_000);
        assertThat(progress().hasPassed()).isFalse();
        assertThat(progress().evidence()).startsWith("90 s of 300 s").endsWith("Prometheus answers failIf");

        script.queries = QUIET;
        pass(200);
        assertThat(progress().hasPassed()).isFalse();
        pass(1);
        assertThat(progress().hasPassed()).isTrue();
        script.queries = new QueryResults(DOWN, Result.EMPTY);
        pass(10);
        assertThat(progress().hasPassed()).as("it stays passed").isTrue();
    }

    @Test
    void timeInWhichNoOperatorAskedDoesNotCount() {
        script.queries = QUIET;
        pass(101);
        script.state =
                RolloutRecord.read(RingRiftClusterStatus.UNKNOWN.withStage(1).withRollout(recorded()), 0);
        script.now = script.now.plusSeconds(999);
        script.until(Phase.CANARY);
        assertThat(script.asked).isEqualTo(start.plus(script.soak).plusSeconds(1_000));
    }

    @Test
    void aStepIsVerifiedOnlyWhilePrometheusAnswers() {
        script.until(Phase.VERIFYING);
        script.queries = new QueryResults(DOWN, Result.EMPTY);
        pass(1_000);
        script.queries = QUIET;
        pass(30);
        assertThat(script.story).doesNotContain("StepVerified");
        pass(1);
        assertThat(script.story).contains("StepVerified");
    }

    @Test
    void aStepWithoutProgressIsRolledBackWhilePrometheusIsDown() {
        script.until(Phase.CANARY);
        script.queries = new QueryResults(DOWN, Result.EMPTY);
        script.agents.silent = Set.of("n-4");
        assertThat(script.until(Phase.ROLLING_BACK).message()).contains("no progress");

        script.directive = Directive.PROMOTE;
        assertThat(script.step().directiveDone())
                .as("a retry waits for the rollback")
                .isFalse();
    }

    @Test
    void abortEndsARolloutInItsSoakUntilPromote() {
        pass(10);
        abort();
        assertThat(script.story).containsExactly("RolloutAborted");
        assertThat(script.last.message()).startsWith("aborted by annotation; stage 2 will not be retried");

        script.directive = Directive.PROMOTE;
        trouble(1);
        assertThat(script.last.directiveDone()).as("it waits for the gates").isFalse();
        assertThat(script.step().phase()).isEqualTo(Phase.CANARY);
    }

    @Test
    void abortEndsAPausedRolloutAndOneThatWaitsForTheWayDown() {
        script.directive = Directive.PAUSE;
        pass(400);
        abort();
        assertThat(script.state.stage()).isEqualTo(1);

        script.specGeneration++;
        script.settleAt(3);
        script.target = 1;
        script.step();
        script.target = 3;
        abort();
        assertThat(script.state.stage()).isEqualTo(1);
    }

    @Test
    void abortDoesNothingToASettledCluster() {
        script.target = 1;
        script.directive = Directive.ABORT;
        assertThat(script.step().phase()).isEqualTo(Phase.STABLE);
        assertThat(script.last.directiveDone()).isTrue();
    }

    private void abort() {
        script.directive = Directive.ABORT;
        assertThat(script.step().directiveDone()).isTrue();
        script.directive = Directive.NONE;
        pass(1_000);
        assertThat(script.last.phase()).isEqualTo(Phase.DEGRADED);
    }

    /** One fault with two symptoms, and 15 s of calm. */
    private void stall() {
        script.incidents.add(new Incident("declared-dead", "n-3", false, script.now));
        pass(1);
        script.incidents.add(new Incident("leadership-lost", "n-3", false, script.now));
        pass(14);
    }

    private void trouble(int seconds) {
        script.agents.fallbacks.put("n-2", "UDP is blocked");
        pass(seconds);
        script.agents.fallbacks.clear();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            script.step();
        }
    }

    private RolloutStatus recorded() {
        return RolloutRecord.write(script.last, null, script.asked);
    }

    private SoakProgress progress() {
        var spec = new RolloutSpec("300s", null, null, null, null, null, null, null, null);
        return new SoakProgress(recorded(), spec, script.asked);
    }
}
