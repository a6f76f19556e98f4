package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff();

    private static long at(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    private Duration restAfterAFailure(long completed, int seconds) {
        backoff.failed();
        backoff.observe(completed, false, at(seconds));
        return backoff.rest(at(seconds));
    }

    @Test
    void failuresAloneHoldNoWorkerBack() {
        assertThat(IntStream.range(0, 1_000).mapToObj(i -> restAfterAFailure(7, i)))
                .containsOnly(Duration.ZERO);
        assertThat(backoff.sparesLastAttempts(at(1_000))).isFalse();
    }

    @Test
    void resultsThatExpireAreNoSuccessOfOthers() {
        assertThat(IntStream.range(0, 10).mapToObj(i -> restAfterAFailure(100 - i, i)))
                .containsOnly(Duration.ZERO);
    }

    @Test
    void theRestDoublesWhileOthersSucceedAndEndsWithASuccess() {
        assertThat(IntStream.range(0, 11)
                        .mapToObj(i -> restAfterAFailure(i, 100 * i).toMillis()))
                .containsExactly(0L, 0L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, 60_000L, 60_000L);
        assertThat(restAfterAFailure(10, 1_100)).isZero();
        assertThat(restAfterAFailure(11, 1_200)).isPositive();

        backoff.succeeded();
        assertThat(backoff.rest(at(1_200))).isZero();
    }

    @Test
    void lastAttemptsAreSparedOnlyWhileAnotherWorkerWorks() {
        backoff.failed();
        backoff.failed();
        backoff.observe(0, true, at(0));
        assertThat(backoff.sparesLastAttempts(at(0))).isTrue();

        backoff.observe(1, false, at(1));
        assertThat(backoff.sparesLastAttempts(at(2))).isTrue();
        assertThat(backoff.sparesLastAttempts(at(10))).isFalse();
    }
}
