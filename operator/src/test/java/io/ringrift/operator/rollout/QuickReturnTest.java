package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.QueryResults.Result;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Five members with the default soak, steps and verification. */
class QuickReturnTest {
    private static final Result FIRING = new Result(Outcome.SERIES, "it fires");

    private final Script script = new Script();

    @Test
    void theQueueIsBackWithinNinetySecondsAndEveryStageIsVerified() {
        lower(4, 0);
        script.story.clear();
        script.target = 4;
        Instant edited = script.now;
        script.untilMessage("stage 3, commit");
        assertThat(Duration.between(edited, script.now)).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(40));

        script.settleAt(4);
        assertThat(script.story).filteredOn("StageReached"::equals).hasSize(4);
        assertThat(script.state.formerStages()).isEmpty();
    }

    @Test
    void aStageThatNeverRanStillSoaks() {
        lower(2, 0);
        script.target = 4;
        script.untilMessage("stage 3 of 4 not before");
    }

    @Test
    void aWindowHoldsOnlyStagesThatNeverRan() {
        lower(2, 0);
        script.soak = Duration.ZERO;
        script.queries = new QueryResults(Result.EMPTY, FIRING);
        script.target = 4;
        script.untilMessage("stage 3 waits: it fires");
    }

    @Test
    void failIfHoldsEveryReturnButThatOfTheQueue() {
        lower(4, 0);
        script.queries = new QueryResults(FIRING, FIRING);
        script.target = 2;
        script.untilMessage("stage 1 waits: it fires");
        script.target = 4;
        script.untilMessage("stage 4 waits: it fires");
        script.queries = new QueryResults(Result.EMPTY, FIRING);
        script.settleAt(4);
    }

    @Test
    void zeroTurnsItOff() {
        script.returnWithin = Duration.ZERO;
        lower(4, 1);
        script.target = 4;
        assertThat(script.step().message()).startsWith("stage 2 of 4 not before");
    }

    @Test
    void eachStageExpiresByItself() {
        lower(4, 2);
        script.now = script.now.plus(Duration.ofDays(6));
        script.settleAt(0);
        script.now = script.now.plus(Duration.ofDays(2));
        script.target = 4;
        script.untilMessage("stage 3 of 4 not before");
    }

    @Test
    void aReturnThatFailsItsGatesIsRolledBackAndRetriedWithoutASoak() {
        lower(4, 0);
        script.target = 4;
        script.untilMessage("stage 2 for all agents");
        script.agents.fallbacks.put("n-3", "UDP is blocked");
        assertThat(script.until(Phase.DEGRADED).state().stage()).isEqualTo(1);

        script.agents.fallbacks.clear();
        script.settleAt(4);
    }

    @Test
    void aStageThatFailedItsFirstAttemptIsNotEarned() {
        script.settleAt(1);
        script.target = 2;
        script.until(Phase.CANARY);
        script.soak = Duration.ofDays(1);
        script.agents.fallbacks.put("n-4", "UDP is blocked");
        script.until(Phase.DEGRADED);

        script.agents.fallbacks.clear();
        script.specGeneration++;
        script.untilMessage("stage 2 of 2 not before");
    }

    @Test
    void aNewClusterWhoseStartFailedComesUpByItself() {
        script.neverRan = true;
        script.soak = Duration.ofDays(1);
        script.target = 4;
        script.agents.fallbacks.put("n-3", "UDP is blocked");
        assertThat(script.until(Phase.DEGRADED).state().stage()).isZero();

        script.agents.fallbacks.clear();
        Instant repaired = script.now;
        script.settleAt(4);
        assertThat(Duration.between(repaired, script.now)).isLessThan(Duration.ofMinutes(4));
    }

    @Test
    void anotherOperatorReadsTheFormerStagesFromTheStatus() {
        lower(4, 2);
        RingRiftClusterStatus status = RingRiftClusterStatus.UNKNOWN
                .withStage(2)
                .withRollout(RolloutRecord.write(script.last, null, script.now));
        assertThat(RolloutRecord.read(status, 0).formerStages())
                .containsOnlyKeys(4)
                .isEqualTo(script.state.formerStages());
    }

    private void lower(int from, int to) {
        script.settleAt(from);
        script.soak = Duration.ofDays(1);
        script.settleAt(to);
    }
}
