package io.ringrift.agent.coordinator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GreetingsTest {
    private final Greetings greetings = new Greetings();

    @BeforeEach
    void greetBoth() {
        greetings.owe(List.of("a", "b"));
        assertThat(greetings.take(ofMillis(0))).containsExactly("a", "b");
    }

    @Test
    void newsWaitsForTheAnswerAndThenGoesOnce() {
        greetings.owe(List.of("a", "b"));
        greetings.owe(List.of("a", "c"));
        assertThat(greetings.take(ofMillis(10))).containsExactly("c");

        greetings.heard("a");
        assertThat(greetings.take(ofMillis(20))).containsExactly("a");
        greetings.heard("a");
        assertThat(greetings.take(ofMillis(30))).isEmpty();
    }

    @Test
    void aLostGreetingHoldsNewsBackForASecond() {
        assertThat(greetings.nextDeadline()).isEmpty();
        greetings.owe(List.of("b"));
        assertThat(greetings.take(ofMillis(999))).isEmpty();
        assertThat(greetings.nextDeadline()).contains(ofSeconds(1));
        assertThat(greetings.take(ofSeconds(1))).containsExactly("b");
    }
}
