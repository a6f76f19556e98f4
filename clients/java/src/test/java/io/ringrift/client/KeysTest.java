package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class KeysTest {
    private static final Answer SEVEN = Answer.ok("{\"key\": \"n\", \"value\": 7, \"version\": 3}");
    private static final Answer CONFLICT = Answer.refused(409, "VERSION_CONFLICT");
    private static final Answer UNKNOWN = Answer.refused(504, "OUTCOME_UNKNOWN");

    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Stock(@JsonAlias("amount") long count) {}

    private record Shop(Stock main, Map<String, Stock> shelves, double rate) {}

    private record Deliveries(List<Stock> all) {}

    private record Visits(Map<Instant, Integer> at) {}

    private static <T> String written(String stored, Class<T> type, UnaryOperator<T> change) throws IOException {
        Answer value = Answer.ok(("{'key': 'n', 'version': 3, 'value': " + stored + "}").replace('\'', '"'));
        try (StubAgent agent = new StubAgent(asked -> value)) {
            try {
                keys(agent).update("n", type, found -> change.apply(found.orElseThrow()));
            } catch (IllegalArgumentException refused) {
                assertThat(agent.asked()).extracting(Asked::method).containsExactly("GET");
                throw refused;
            }
            return agent.asked().get(1).body().path("value").toString().replace('"', '\'');
        }
    }

    @Test
    void anUpdateKeepsWhatItsClassDoesNotKnow() throws IOException {
        assertThat(written("{'count': 3, 'reserved': 2}", Stock.class, stock -> new Stock(4)))
                .isEqualTo("{'count':4,'reserved':2}");
        assertThat(written(
                        "{'main': {'count': 1, 'a': 1}, 'rate': 0.12345678901234567890123,"
                                + " 'shelves': {'kept': {'count': 1, 'b': [2]}, 'gone': {'count': 1, 'c': 3}}}",
                        Shop.class,
                        shop -> new Shop(new Stock(2), Map.of("kept", new Stock(3)), shop.rate())))
                .isEqualTo("{'main':{'count':2,'a':1},'shelves':{'kept':{'count':3,'b':[2]}},"
                        + "'rate':0.12345678901234567890123}");
    }

    @Test
    void anUpdateRemovesWhatItsFunctionRemoves() throws IOException {
        assertThat(written("{'a': 1, 'b': 2}", Map.class, map -> {
                    map.remove("a");
                    return map;
                }))
                .isEqualTo("{'b':2}");
        assertThat(written("{'amount': 3}", Stock.class, stock -> new Stock(4))).isEqualTo("{'count':4}");
        assertThat(written("[{'count': 1}, {'count': 2}]", Stock[].class, all -> new Stock[] {all[1]}))
                .isEqualTo("[{'count':2}]");
    }

    @Test
    void aListWithUnknownFieldsMayOnlyGrowOrBeEmptied() throws IOException {
        String stored = "{'all': [{'count': 1, 'by': 'sea'}]}";

        assertThat(written(stored, Deliveries.class, old -> new Deliveries(List.of(new Stock(1), new Stock(2)))))
                .isEqualTo("{'all':[{'count':1,'by':'sea'},{'count':2}]}");
        assertThat(written(stored, Deliveries.class, old -> new Deliveries(List.of())))
                .isEqualTo("{'all':[]}");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> written(stored, Deliveries.class, old -> new Deliveries(List.of(new Stock(2)))))
                .withMessageContainingAll("key n", ".all[0].by", "Deliveries", "JsonNode");
    }

    @Test
    void aKeptFieldNeverUndoesTheUpdate() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        written("{'at': {'2026-03-01T10:00:00+00:00': 1}}", Visits.class, old -> new Visits(Map.of())));
    }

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
