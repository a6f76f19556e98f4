package io.ringrift.agent.gateway.waits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class MessagePacerTest {
    private static final Duration NOW = Duration.ofMinutes(1);

    private final MessagePacer pacer = new MessagePacer();

    @Test
    void aMessageWaitsOnlyBehindOneThatIsUnderWay() {
        assertThat(pacer.delay(NOW)).isZero();
        pacer.sent(1, 1, NOW);
        assertThat(pacer.delay(NOW)).isZero();
        pacer.sent(2, 2, NOW);
        assertThat(pacer.delay(NOW)).isEqualTo(MessagePacer.UNDER_WAY);
        pacer.ended(1);
        assertThat(pacer.delay(NOW)).isZero();
    }

    @Test
    void aLargeMessageIsFollowedByAPause() {
        pacer.sent(1, 1_000, NOW);
        pacer.ended(1);
        assertThat(pacer.delay(NOW)).isEqualTo(Duration.ofMillis(200));
        assertThat(pacer.delay(NOW.plusSeconds(1))).isZero();
    }
}
