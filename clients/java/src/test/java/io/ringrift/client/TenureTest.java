package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TenureTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Tenure tenure = new Tenure(Duration.ofSeconds(5), false);

    @ParameterizedTest
    @CsvSource({
        // fenced, may start, answers until, starts, ends (all in milliseconds)
        "false, false, 9000, 8100, 11000",
        "false, true,  9000, 100,  11000",
        "true,  false, 0,    100,  2000"
    })
    void theWaitCountsFromTheFirstAnswerAndTheLeaseFromTheLastQuestion(
            boolean fenced, boolean mayStart, long lastAsked, long starts, long ends) {
        long milli = SECOND / 1000;
        Tenure lease = new Tenure(Duration.ofSeconds(5), fenced);
        for (long now = 0; now < 12_000; now++) {
            long asked = now - 100;
            if (asked % 500 == 0 && asked <= lastAsked) {
                lease.heard(leader(4, true), 4, mayStart, asked * milli, now * milli);
            }
            assertThat(lease.epoch(now * milli).isPresent()).as("at %d ms", now).isEqualTo(now >= starts && now < ends);
        }
    }

    @Test
    void withoutTheAgentsWordATaskWaitsForTheGraceAndThreeSeconds() {
        for (long second = 0; second <= 8; second++) {
            tenure.heard(leader(4, true), 4, false, second * SECOND, second * SECOND);
            assertThat(tenure.epoch(second * SECOND).isPresent()).isEqualTo(second == 8);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateAnswerStartsNothingThatItsExpiryWouldStop(boolean fenced) {
        Tenure cold = new Tenure(Duration.ofSeconds(5), fenced);
        long late = Duration.ofMillis(1700).toNanos();
        cold.heard(leader(4, true), 4, !fenced, 0, late);
        assertThat(cold.epoch(late)).isEmpty();

        long next = late + SECOND / 2;
        cold.heard(leader(4, true), 4, !fenced, next, next);
        assertThat(cold.epoch(next)).hasValue(4);
    }

    @Test
    void answersThatAreAllLateStillStartAndKeepATask() {
        for (long second = 1; second <= 5; second++) {
            tenure.heard(leader(4, true), 4, true, (second - 1) * SECOND, second * SECOND);
            assertThat(tenure.epoch(second * SECOND).isPresent()).isEqualTo(second > 1);
        }
    }

    @Test
    void anAnswerThatWasMadeBeforeAPauseOfTheJvmConfirmsNothing() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        assertThat(tenure.epoch(SECOND)).hasValue(4);

        tenure.heard(leader(4, true), 4, true, SECOND, 30 * SECOND);
        assertThat(tenure.epoch(30 * SECOND)).isEmpty();
    }

    @Test
    void aMomentWithoutALeaseEndsNothingAndAnotherEpochEverything() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        tenure.heard(leader(4, false), 4, false, 1, 1);
        assertThat(tenure.epoch(1)).hasValue(4);

        tenure.heard(leader(6, true), 6, true, 2, 2);
        assertThat(tenure.epoch(2)).isEmpty();
        assertThat(tenure.isSuperseded()).isTrue();
    }

    @Test
    void anUnbrokenLeadershipRaisesTheEpochAndDoesNotRestartTheWait() {
        for (long second = 0; second <= 9; second++) {
            tenure.heard(leader(4 + second, true), 4, false, second * SECOND, second * SECOND);
            assertThat(tenure.epoch(second * SECOND).orElse(0)).isEqualTo(second < 8 ? 0 : 4 + second);
        }
    }

    @Test
    void aLeaseThatLapsesJustAsTheEpochRisesStopsNothing() {
        tenure.heard(leader(3, true), 3, true, 0, 0);
        tenure.heard(leader(4, false), 3, false, SECOND, SECOND);

        assertThat(tenure.epoch(SECOND)).isPresent();
        assertThat(tenure.epoch(2 * SECOND)).isEmpty();
    }

    @Test
    void aTaskNeverGetsTheEpochOfASuccessor() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        tenure.heard(leader(6, false), 0, true, 1, 1);
        tenure.heard(leader(8, true), 4, true, 2, 2);

        assertThat(tenure.epoch(2)).isEmpty();
        assertThat(tenure.latestEpoch()).isEqualTo(4);
    }

    @Test
    void afterAStallATaskGoesOnIfItsAgentHasLedThroughout() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        tenure.stalled(0, 3 * SECOND);
        assertThat(tenure.isRechecking(3 * SECOND)).isTrue();
        assertThat(tenure.epoch(3 * SECOND)).isEmpty();

        tenure.heard(leader(4, true), 4, false, 3 * SECOND, 3 * SECOND);
        assertThat(tenure.epoch(4 * SECOND)).hasValue(4);
        assertThat(tenure.borrowed(9 * SECOND)).isZero();
    }

    @Test
    void anUnansweredRecheckCountsTowardsTheGraceAndIsNotRepeated() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        tenure.stalled(0, 3 * SECOND);
        tenure.stalled(3 * SECOND, 4 * SECOND);

        assertThat(tenure.isRechecking(4 * SECOND)).isFalse();
        assertThat(tenure.borrowed(4 * SECOND)).hasSeconds(1);
    }

    @Test
    void anotherLeaderEndsARecheck() {
        tenure.heard(leader(4, true), 4, true, 0, 0);
        tenure.stalled(0, 3 * SECOND);
        tenure.heard(leader(6, false), 0, false, 3 * SECOND, 3 * SECOND);

        assertThat(tenure.isRechecking(3 * SECOND)).isFalse();
    }

    private static Leader leader(long epoch, boolean isSelf) {
        return new Leader(Optional.of("a"), epoch, Optional.empty(), Optional.empty(), isSelf);
    }
}
