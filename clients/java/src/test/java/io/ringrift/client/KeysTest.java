package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeysTest {
    private static final Answer SEVEN = Answer.ok("{\"key\": \"n\", \"value\": 7, \"version\": 3}");
    private static final Answer CONFLICT = Answer.refused(409, "VERSION_CONFLICT");
    private static final Answer UNKNOWN = Answer.refused(504, "OUTCOME_UNKNOWN");

    private static Keys keys(StubAgent agent) {
        return new RingRift.Builder(Map.of()).url(agent.url()).build().keys();
    }

    private static Long addOne(Optional<Long> number) {
        return number.orElse(0L) + 1;
    }

    @Test
    void anUpdateStartsAgainAfterAConflictButNotAfterALostAnswer() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(404, "NOT_FOUND"), CONFLICT, SEVEN, UNKNOWN, SEVEN)) {
            assertThat(keys(agent).update("n", Long.class, KeysTest::addOne)).isEqualTo(8);

            assertThat(agent.asked())
                    .filteredOn(asked -> asked.method().equals("PUT"))
                    .extracting(asked ->
                            asked.body().path("if_version") + " " + asked.body().path("value"))
                    .containsExactly("0 1", "3 8", "3 8");
            assertThat(agent.asked().get(4)).isEqualTo(agent.asked().get(3));
        }
    }

    @Test
    void aConflictLongAfterALostAnswerIsNoReasonToStartAgain() throws IOException {
        AtomicInteger writes = new AtomicInteger();
        try (StubAgent agent = new StubAgent(asked -> {
            if (asked.method().equals("GET") || writes.incrementAndGet() > 2) {
                return SEVEN;
            }
            Transport.sleep(Duration.ofSeconds(1), "a slow answer");
            return writes.get() == 1 ? UNKNOWN : CONFLICT;
        })) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> keys(agent).update("n", Long.class, KeysTest::addOne))
                    .returns("OUTCOME_UNKNOWN", ApiException::code);
        }
    }

    @Test
    void aFunctionThatReturnsNullErasesNothing() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(SEVEN)) {
            assertThatIllegalArgumentException().isThrownBy(() -> keys(agent).update("n", Long.class, number -> null));

            assertThat(agent.asked()).extracting(Asked::method).containsExactly("GET");
        }
    }
}
