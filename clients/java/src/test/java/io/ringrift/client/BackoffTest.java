package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff();

    @Test
    void thePauseBeginsWithTheSecondFailureAndDoublesUpToALimit() {
        assertThat(IntStream.range(0, 8)
                        .mapToObj(i -> backoff.failed("t", "w", 0).toMillis()))
                .containsExactly(0L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 10_000L, 10_000L);
        assertThat(backoff.pauseLeft("t", Duration.ofSeconds(7).toNanos())).contains(Duration.ofSeconds(3));
        assertThat(backoff.pauseLeft("t", Duration.ofSeconds(10).toNanos())).isEmpty();
    }

    @Test
    void onlyASuccessOfTheSameTypeEndsIt() {
        backoff.failed("t", "a", 0);
        backoff.failed("t", "b", 0);
        backoff.succeeded("other");
        assertThat(backoff.pauseLeft("t", 0)).isPresent();
        assertThat(backoff.pauseLeft("other", 0)).isEmpty();

        backoff.succeeded("t");
        assertThat(backoff.pauseLeft("t", 0)).isEmpty();
        assertThat(backoff.failed("t", "c", 0)).isZero();
    }

    @Test
    void oneItemThatKeepsFailingSaysNothingAboutTheWorker() {
        backoff.failed("t", "a", 0);
        backoff.failed("t", "a", 0);
        assertThat(backoff.failedAmongOthers("t", "a")).isFalse();

        backoff.failed("t", "b", 0);
        assertThat(backoff.failedAmongOthers("t", "a")).isTrue();
        assertThat(backoff.failedAmongOthers("t", "new")).isFalse();
    }
}
