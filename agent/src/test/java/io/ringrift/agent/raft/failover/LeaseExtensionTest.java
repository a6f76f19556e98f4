package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseExtensionTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "30, 30", "110, 110", "900, 250"})
    void followsTheDistanceAndIgnoresLoad(long roundTrip, long expected) {
        LeaseExtension extension = new LeaseExtension();
        Random random = new Random(roundTrip);
        assertThat(extension.millis(0)).isZero();

        for (long now = 0; now < 60_000; now += 37) {
            long load = random.nextInt(4) == 0 ? random.nextLong(5) : random.nextLong(400);
            extension.answeredAfter(nanos(roundTrip + load), nanos(now));
            if (now > 1_000) {
                assertThat(extension.millis(nanos(now))).as("at %d ms", now).isEqualTo(expected);
            }
        }
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
