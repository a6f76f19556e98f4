package io.ringrift.agent.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurationsTest {
    @Test
    void chooseTheShorterOrTheLonger() {
        Duration shorter = Duration.ofMillis(1);
        Duration longer = Duration.ofMillis(2);
        assertThat(Durations.min(shorter, longer))
                .isEqualTo(Durations.min(longer, shorter))
                .isEqualTo(shorter);
        assertThat(Durations.max(shorter, longer))
                .isEqualTo(Durations.max(longer, shorter))
                .isEqualTo(longer);
        assertThat(Durations.min(shorter, shorter))
                .isEqualTo(Durations.max(shorter, shorter))
                .isEqualTo(shorter);
    }
}
