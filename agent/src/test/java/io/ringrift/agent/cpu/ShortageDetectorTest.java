package io.ringrift.agent.cpu;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShortageDetectorTest {
    private static final Duration WORK = Duration.ofMillis(10);

    private final ShortageDetector detector = new ShortageDetector();
    private Duration now = Duration.ZERO;
    private long periods;
    private long throttled;

    @Test
    void aThrottledStartIsShortAtOnceUntilSoonAfterItEnds() {
        assertThat(after(50, 50).timeFor(WORK)).isEqualTo(Duration.ofMillis(200));
        assertThat(after(20, 20).shortFor()).contains(Duration.ofSeconds(2));
        assertThat(after(20, 0).shortFor()).isPresent();
        after(20, 0);
        after(20, 0);
        assertThat(after(20, 0).timeFor(WORK)).isZero();
    }

    @Test
    void burstsAreNoShortage() {
        Random random = new Random(1);
        after(20, 0);
        for (int reading = 1; reading < 1_000; reading++) {
            assertThat(after(20, reading % 10 == 0 ? 16 : random.nextInt(6)).shortFor())
                    .isEmpty();
        }
    }

    @Test
    void removingTheLimitEndsIt() {
        after(50, 50);
        assertThat(detector.observe(Optional.empty(), now)).isEmpty();
    }

    private CpuUse after(int morePeriods, int moreThrottled) {
        now = now.plusMillis(100L * morePeriods);
        periods += morePeriods;
        throttled += moreThrottled;
        var reading = new Throttling(Duration.ofMillis(5), Duration.ofMillis(100), periods, throttled);
        return detector.observe(Optional.of(reading), now).orElseThrow();
    }
}
