package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TypedJsonTest {
    private record Plan(int size, Optional<Instant> due, List<Duration> pauses) {}

    private record Calendar(Map<LocalDate, Plan> days, Map<String, Object> notes) {}

    static List<Object> values() {
        Plan plan = new Plan(3, Optional.of(Instant.ofEpochSecond(5, 7)), List.of(Duration.ofMillis(-1_100)));
        return List.of(
                new Calendar(Map.of(LocalDate.of(2026, 3, 1), plan), Map.of("rate", 0.5)),
                new Plan(
                        0,
                        Optional.empty(),
                        List.of(Duration.ofNanos(1), Duration.ofDays(400).plusMillis(1))),
                new BigDecimal("0.12345678901234567890120"),
                Double.NaN,
                LocalDateTime.parse("2026-03-01T10:00"),
                LocalTime.NOON,
                MonthDay.of(3, 1),
                OffsetDateTime.parse("2026-03-01T10:00+02:00"),
                OffsetTime.parse("10:00+02:00"),
                OptionalDouble.of(0.5),
                OptionalInt.empty(),
                OptionalLong.of(Long.MAX_VALUE),
                Period.ofMonths(2),
                Year.of(2026),
                YearMonth.of(2026, 3),
                ZoneOffset.ofHours(2),
                ZonedDateTime.parse("2026-03-01T10:00+02:00"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void aValueIsReadAsItWasWritten(Object value) {
        KeyValue stored = new KeyValue("k", Json.read(Json.write(Json.tree(value))), 1);

        assertThat((Object) stored.valueAs(value.getClass())).isEqualTo(value);
    }

    @Test
    void aConfigFromAnotherProgramIsRead() throws IOException {
        WorkItem item = item("'config': {'size': 1, 'due': '1970-01-01T02:00:00+02:00', 'pauses': ['PT2S'], 'new': 1}");

        assertThat(item.configAs(Plan.class))
                .isEqualTo(new Plan(1, Optional.of(Instant.EPOCH), List.of(Duration.ofSeconds(2))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                 | .size
            {'size': 2.5}                      | .size
            {'size': 'many'}                   | .size
            {'size': 1, 'due': 'tomorrow'}     | .due
            {'size': 1, 'due': {}}             | .due
            {'size': 1, 'pauses': [1, 1e30]}   | .pauses[1]
            """)
    void aConfigThatDoesNotFitIsRefusedWithItsField(String config, String field) throws IOException {
        WorkItem item = item("'config': " + config);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> item.configAs(Plan.class))
                .withMessageStartingWith("The config of work w does not fit Plan at " + field + ": ")
                .withMessageNotContainingAny("DeserializationFeature", "CoercionConfig");
    }

    @Test
    void onlyCompletedWorkHasAResult() throws IOException {
        assertThat(item("'status': 'completed', 'result': {'size': 2}").resultAs(Plan.class))
                .isEqualTo(new Plan(2, Optional.empty(), null));
        assertThatIllegalStateException()
                .isThrownBy(() -> item("'status': 'running'").resultAs(Plan.class));
        assertThatExceptionOfType(WorkFailedException.class)
                .isThrownBy(() -> item("'status': 'failed'").resultAs(Plan.class));
    }

    @Test
    void progressIsEmptyUntilItIsReported() throws IOException {
        assertThat(item("'status': 'pending'").progressAs(Integer.class)).isEmpty();
        assertThat(item("'progress': 4").progressAs(Integer.class)).contains(4);
    }

    private static WorkItem item(String fields) throws IOException {
        return new WorkItem(Json.parse(("{'work_id': 'w', " + fields + "}").replace('\'', '"')));
    }
}
