package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TenureTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Tenure tenure = new Tenure(Duration.ofSeconds(5), false);

    @Test
    void withoutTheAgentsWordATaskWaitsForTheGraceAndThreeSeconds() {
        for (long second = 0; second <= 8; second++) {
            tenure.heard(leader(4, true), false, second * SECOND, second * SECOND);
            assertThat(tenure.epoch(second * SECOND).isPresent()).isEqualTo(second == 8);
        }
    }

    @Test
    void anAnswerThatWasMadeBeforeAPauseOfTheJvmConfirmsNothing() {
        tenure.heard(leader(4, true), true, 0, 0);
        assertThat(tenure.epoch(SECOND)).hasValue(4);

        tenure.heard(leader(4, true), true, SECOND, 30 * SECOND);
        assertThat(tenure.epoch(30 * SECOND)).isEmpty();
    }

    @Test
    void aMomentWithoutALeaseEndsNothingAndAnotherEpochEverything() {
        tenure.heard(leader(4, true), true, 0, 0);
        tenure.heard(leader(4, false), false, 1, 1);
        assertThat(tenure.epoch(1)).hasValue(4);

        tenure.heard(leader(6, true), true, 2, 2);
        assertThat(tenure.epoch(2)).isEmpty();
        assertThat(tenure.isSuperseded()).isTrue();
    }

    private static Leader leader(long epoch, boolean isSelf) {
        return new Leader(Optional.of("a"), epoch, Optional.empty(), Optional.empty(), isSelf);
    }
}
