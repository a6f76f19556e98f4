package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TypedJsonTest {
    private record Plan(int size, Optional<Instant> due, List<Duration> pauses) {}

    private record Calendar(Map<LocalDate, Plan> days, Map<String, Object> notes) {}

    private record Formatted(
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day, ZoneId zone) {}

    private record Stamped(
            @JsonFormat(pattern = "dd.MM.yyyy") Timestamp day,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Timestamp millis) {}

    private record Invoice(java.sql.Date due, Map<java.sql.Date, Integer> paid) {
        static Invoice of(String day) {
            return new Invoice(java.sql.Date.valueOf(day), Map.of(java.sql.Date.valueOf(day), 1));
        }
    }

    @JsonFormat(shape = JsonFormat.Shape.NUMBER)
    private enum Numbered {
        FIRST,
        SECOND
    }

    private enum Coded {
        OK,
        CREATED;

        @JsonValue
        int code() {
            return name().equals("OK") ? 200 : 201;
        }
    }

    private record Enums(
            Numbered numbered,
            Coded coded,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Job.Print.class, name = "print"))
    private interface Job {
        record Print(int pages) implements Job {}
    }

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
                Float.NEGATIVE_INFINITY,
                Float.MAX_VALUE,
                0.1f,
                'x',
                (byte) -128,
                URI.create(""),
                new Enums(Numbered.SECOND, Coded.CREATED, Month.MARCH),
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

    /** The first text is what the client writes, and the second is what 0.10.0 has stored. */
    static List<Arguments> forms() {
        return List.of(
                arguments(Duration.ofMillis(1_118), "1.118000000", "1.1179999999999999"),
                arguments(Duration.ofMillis(-100), "-0.100000000", "-0.09999999999999998"),
                arguments(Duration.ofDays(400), "34560000.000000000", "3.456E+7"),
                arguments(LocalTime.NOON, "'12:00:00'", "'12:00'"),
                arguments(LocalDateTime.parse("2026-03-01T10:00"), "'2026-03-01T10:00:00'", "'2026-03-01T10:00'"),
                arguments(
                        ZonedDateTime.parse("2026-03-01T10:00+02:00"),
                        "'2026-03-01T10:00:00+02:00'",
                        "'2026-03-01T10:00+02:00'"),
                arguments(Year.of(2026), "'2026'", "'2026'"),
                arguments(Month.MARCH, "'MARCH'", "'MARCH'"),
                arguments(Date.from(Instant.ofEpochMilli(5)), "'1970-01-01T00:00:00.005+00:00'", "5"),
                arguments(new Timestamp(5), "'1970-01-01T00:00:00.005Z'", "5"),
                arguments(
                        new Stamped(new Timestamp(0), new Timestamp(5)),
                        "{'day':'01.01.1970','millis':5}",
                        "{'day':'01.01.1970','millis':5}"),
                arguments(
                        new Formatted(LocalDate.of(2026, 3, 1), ZoneId.of("Europe/Oslo")),
                        "{'day':'2026-03-01','zone':'Europe/Oslo'}",
                        "{'day':'2026-03-01','zone':'Europe/Oslo'}"));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void aTimeIsReadInBothOfItsStoredForms(Object value, String written, String released) throws IOException {
        assertThat(Json.tree(value)).hasToString(written.replace('\'', '"'));
        assertThat((Object) item("'config': " + written).configAs(value.getClass()))
                .isEqualTo(value);
        assertThat((Object) item("'config': " + released).configAs(value.getClass()))
                .isEqualTo(value);
    }

    @Test
    void aTimestampKeepsItsNanoseconds() throws IOException {
        Timestamp time = Timestamp.from(Instant.parse("2026-03-01T10:00:00.123456789Z"));

        assertThat(item("'config': " + Json.tree(time)).configAs(Timestamp.class))
                .isEqualTo(time);
        assertThat(item("'config': '2026-03-01T12:00:00.123456789+02:00'").configAs(Timestamp.class))
                .isEqualTo(time);
    }

    @ParameterizedTest
    @CsvSource({"Asia/Tokyo, America/Los_Angeles", "America/Los_Angeles, Asia/Tokyo"})
    void aSqlDateKeepsItsDayBetweenTimeZones(String writer, String reader) throws IOException {
        TimeZone original = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone(writer));
            JsonNode json = Json.tree(Invoice.of("2026-03-01"));
            assertThat(json).hasToString("{\"due\":\"2026-03-01\",\"paid\":{\"2026-03-01\":1}}");

            TimeZone.setDefault(TimeZone.getTimeZone(reader));
            assertThat(item("'config': " + json).configAs(Invoice.class)).isEqualTo(Invoice.of("2026-03-01"));
            assertThat(item("'config': 5").configAs(java.sql.Date.class)).isEqualTo(new java.sql.Date(5));
        } finally {
            TimeZone.setDefault(original);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            java.time.LocalDate     | '2026-03-01T23:00:00Z'
            java.time.LocalDate     | 20260301
            java.time.LocalDateTime | '2026-03-01T23:00:00Z'
            java.sql.Date           | '2026-02-30'
            java.util.Date          | '2026-02-30'
            java.util.Date          | ''
            java.time.Month         | 3
            java.time.Month         | '3'
            java.time.Month         | ''
            java.time.Month[]       | [3]
            java.time.DayOfWeek     | 1
            java.time.Year          | 2026.5
            boolean                 | 2
            boolean[]               | [2]
            java.lang.Boolean       | ''
            java.lang.Integer       | ''
            java.lang.Integer       | ' '
            java.lang.Integer       | 'null'
            java.lang.Double        | ''
            java.math.BigDecimal    | ''
            java.math.BigInteger    | 2.5
            java.util.OptionalInt   | 2.5
            java.util.UUID          | ''
            int[]                   | [null]
            int[]                   | [1.0, 2.5]
            int[]                   | [1e10]
            int                     | 3.0000000000000000001
            int                     | 1e-999999999
            int                     | 2147483648.0
            int                     | [1.0]
            long                    | 1e19
            java.math.BigInteger    | 1e999999999
            byte                    | 200.0
            byte[]                  | [200.0]
            short                   | 4e4
            boolean                 | 1.0
            char                    | 65
            byte                    | 200
            short                   | 40000
            float                   | 1e300
            float                   | 1e-300
            float                   | 16777217
            float[]                 | [1e300]
            double                  | 1e999
            double                  | 9007199254740993
            """)
    void aValueThatItsClassCannotHoldIsRefused(Class<?> type, String config) throws IOException {
        WorkItem item = item("'config': " + config);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> item.configAs(type))
                .withMessageContaining("does not fit " + type.getSimpleName())
                .withMessageNotContainingAny("Feature", "Coercion", "Config.");
    }

    @Test
    void textAndNumbersAreConvertedIfNothingIsLost() throws IOException {
        assertThat(item("'config': 2.10").configAs(String.class)).isEqualTo("2.10");
        assertThat(item("'config': '2.10'").configAs(BigDecimal.class)).isEqualTo(new BigDecimal("2.10"));
        assertThat(item("'config': '7'").configAs(int.class)).isEqualTo(7);
        assertThat(item("'config': 'true'").configAs(boolean.class)).isTrue();
        assertThat(item("'config': 7").configAs(double.class)).isEqualTo(7);
        assertThat(item("'config': 0.0").configAs(float.class)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            int                     | 3.0                | 3
            int                     | 1e6                | 1000000
            int                     | -0.0               | 0
            java.lang.Integer       | -2.50e1            | -25
            byte                    | -128.0             | -128
            java.lang.Short         | 3.0                | 3
            long                    | 9007199254740993.0 | 9007199254740993
            java.math.BigInteger    | 1e20               | 100000000000000000000
            java.util.OptionalInt   | 3.0                | 3
            java.time.Year          | 2026.0             | '2026'
            int[][]                 | [[1, 2.0], []]     | [[1,2],[]]
            java.lang.Long[]        | [1e3, null]        | [1000,null]
            java.lang.Object        | 3.0                | 3.0
            java.lang.String        | 3.0                | '3.0'
            """)
    void aWholeNumberIsAnIntegerHoweverItIsWritten(Class<?> type, String config, String read) throws IOException {
        assertThat(Json.tree(item("'config': " + config).configAs(type))).hasToString(read.replace('\'', '"'));
    }

    @Test
    void onlyAWholeNumberFitsAnIntegerInAFieldThatJacksonBuffers() throws IOException {
        assertThat(item("'config': {'pages': 3.0, '@type': 'print'}").configAs(Job.class))
                .isEqualTo(new Job.Print(3));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> item("'config': {'pages': 2.5, '@type': 'print'}").configAs(Job.class))
                .withMessageContainingAll(".pages", "2.5");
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
            {'size': 1, 'due': 1772359200000}  | .due
            {'size': 1, 'due': '20260301'}     | .due
            {'size': 1, 'due': ''}             | .due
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
