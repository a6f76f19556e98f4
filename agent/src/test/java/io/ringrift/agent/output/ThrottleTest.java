package io.ringrift.agent.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final int LARGE = 64 << 10;

    private final Throttle throttle = new Throttle();

    @Test
    void floodsLeaveRoomForSmallMessages() {
        assertThat(IntStream.range(0, 100).filter(i -> throttle.admits(LARGE, Duration.ZERO)))
                .hasSize(8);
        assertThat(throttle.admits(100, Duration.ZERO)).isTrue();
    }

    @Test
    void theRateIsBoundedEvenIfTheDiskIsFast() {
        long admitted = 0;
        for (int millis = 0; millis < 10_000; millis++) {
            if (throttle.admits(LARGE, Duration.ofMillis(millis))) {
                throttle.finished(LARGE);
                admitted += LARGE;
            }
        }

        assertThat(admitted >> 20).isBetween(40L, 44L);
    }
}
