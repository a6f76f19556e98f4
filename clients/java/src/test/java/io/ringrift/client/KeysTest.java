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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeysTest {
    private static final Answer SEVEN = Answer.ok("{\"key\": \"n\", \"value\": 7, \"version\": 3}");
    private static final Answer CONFLICT = Answer.refused(409, "VERSION_CONFLICT");
    private static final Answer UNKNOWN = Answer.refused(504, "OUTCOME_UNKNOWN");

    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Stock(@JsonAlias("amount") long count) {}

    private record Shop(Stock main, Map<String, Stock> shelves, double rate) {}

    private record Deliveries(List<Stock> all) {}

    private record Sorted(List<Stock> all) {
        Sorted {
            all = all.stream().sorted(Comparator.comparingLong(Stock::count)).toList();
        }
    }

    private record Distinct(Set<Stock> all) {}

    private record Arrival(Instant at) {}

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

    /** Each stored element is a count, with a letter if it has an unknown field. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1a 2b 3c | 1 2 3 4 | 1a 2b 3c 4
            1a 2b 3c | 4 1 5 2 3 | 4 1a 5 2b 3c
            1a 2b 3c | 1 3     | 1a 3c
            1a 2b 3c | 3 1 2   | 3c 1a 2b
            1a 2b 3c | 3 1     | 3c 1a
            1a 2b 3c | ''      | ''
            1a 2 3c  | 1 4 3   | 1a 4 3c
            1a 1b 2c | 2 1 1   | 2c 1a 1b
            1a 1b 2c | 2       | 2c
            1a 1a 2c | 1 2     | 1a 2c
            1a 2b    | 2 2 1   | 2b 2 1a
            """)
    void equalElementsKeepTheirUnknownFields(String stored, String wanted, String merged) throws IOException {
        assertThat(written(deliveries(stored), Deliveries.class, _ -> new Deliveries(stocks(wanted))))
                .isEqualTo(deliveries(merged));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1a       | 2     | .all[0].by | separate updates
            1a 2b 3c | 1 4 3 | .all[1].by | separate updates
            1a 2b    | 2 2   | .all[0].by | separate updates
            2c 1a 1b | 2 1   | .all[1].by | equal elements
            1 1b     | 1     | .all[1].by | equal elements
            """)
    void aListIsRefusedIfAFieldMayBeLost(String stored, String wanted, String field, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> written(deliveries(stored), Deliveries.class, _ -> new Deliveries(stocks(wanted))))
                .withMessageContainingAll("key n", field, reason, "Deliveries", "JsonNode");
    }

    @Test
    void elementsKeepTheirFieldsIfTheClassHasAnotherOrder() throws IOException {
        assertThat(written(
                        deliveries("3c 1a 2b"),
                        Sorted.class,
                        old -> new Sorted(old.all().subList(1, 3))))
                .isEqualTo(deliveries("2b 3c"));
        assertThat(written(deliveries("3c 1a 2b"), Distinct.class, old -> {
                    old.all().remove(new Stock(1));
                    return old;
                }))
                .isIn(deliveries("2b 3c"), deliveries("3c 2b"));
    }

    @Test
    void anElementIsMatchedAlthoughItsClassWritesItInAnotherForm() throws IOException {
        String kept = "{'at':'2026-03-01T12:00:00+02:00','by':'air'}";

        assertThat(written("[{'at': '2026-03-01T09:00:00Z'}, " + kept + "]", Arrival[].class, all ->
                        new Arrival[] {all[1]}))
                .isEqualTo("[" + kept + "]");
    }

    private static String deliveries(String elements) {
        String list =
                elements.replaceAll("(\\d)([a-z]?)", "{'count':$1,'by':'$2'}").replace(",'by':''", "");
        return "{'all':[" + list.replace(' ', ',') + "]}";
    }

    private static List<Stock> stocks(String counts) {
        return Pattern.compile("\\d")
                .matcher(counts)
                .results()
                .map(count -> new Stock(Long.parseLong(count.group())))
                .toList();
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
