package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatScheduleTest {
    /** The clock overflows during each test, as {@link System#nanoTime} may. */
    private final long claimed = Long.MAX_VALUE;

    @ParameterizedTest
    @CsvSource({
        // lease, first pause, the answer's lease (none after a failure), second pause
        "PT8S,  PT2S,    PT8S,   PT2S",
        "PT8S,  PT2S,    PT4S,   PT1S",
        "PT8S,  PT2S,    PT0.1S, PT0.2S",
        "PT8S,  PT2S,    ,       PT1S",
        "PT1S,  PT0.25S, ,       PT0.25S",
        "PT10M, PT5S,    PT10M,  PT5S",
        "PT0S,  PT5S,    PT0S,   PT5S"
    })
    void aClaimIsRenewedFourTimesInItsLease(Duration lease, Duration first, Duration answered, Duration second) {
        HeartbeatSchedule schedule = new HeartbeatSchedule(lease, claimed);
        long late = claimed + first.toNanos() + 1;
        assertThat(schedule.untilDue(claimed)).isEqualTo(first);
        assertThat(schedule.untilDue(late)).isZero();

        schedule.sent(Optional.ofNullable(answered), late);

        assertThat(schedule.untilDue(late)).isEqualTo(second);
    }
}
