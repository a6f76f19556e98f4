package io.ringrift.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.DateTimeException;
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
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** Reads the times and optionals that {@link StandardTypes} writes. */
final class StandardTypeReaders {
    private StandardTypeReaders() {}

    static SimpleModule module() {
        SimpleModule module = new SimpleModule("ringrift-standard-type-readers");
        module.setDeserializers(new SimpleDeserializers() {
            @Override
            public JsonDeserializer<?> findBeanDeserializer(
                    JavaType type, DeserializationConfig config, BeanDescription bean) throws JsonMappingException {
                return type.hasRawClass(Optional.class)
                        ? optional(type.containedTypeOrUnknown(0), Optional::ofNullable, Optional.empty())
                        : super.findBeanDeserializer(type, config, bean);
            }
        });
        module.addDeserializer(OptionalInt.class, optional(int.class, OptionalInt::of, OptionalInt.empty()));
        module.addDeserializer(OptionalLong.class, optional(long.class, OptionalLong::of, OptionalLong.empty()));
        module.addDeserializer(
                OptionalDouble.class, optional(double.class, OptionalDouble::of, OptionalDouble.empty()));
        addTime(module, Duration.class, StandardTypeReaders::duration);
        addTime(module, Instant.class, Instant::parse);
        addTime(module, LocalDate.class, LocalDate::parse);
        addTime(module, LocalDateTime.class, LocalDateTime::parse);
        addTime(module, LocalTime.class, LocalTime::parse);
        addTime(module, MonthDay.class, MonthDay::parse);
        addTime(module, OffsetDateTime.class, OffsetDateTime::parse);
        addTime(module, OffsetTime.class, OffsetTime::parse);
        addTime(module, Period.class, Period::parse);
        addTime(module, Year.class, Year::parse);
        addTime(module, YearMonth.class, YearMonth::parse);
        addTime(module, ZonedDateTime.class, ZonedDateTime::parse);
        addTime(module, ZoneId.class, ZoneId::of);
        addTime(module, ZoneOffset.class, ZoneOffset::of);
        return module;
    }

    /** The clients write seconds, and Spring writes ISO 8601. */
    private static Duration duration(String text) {
        if (text.contains("P")) {
            return Duration.parse(text);
        }
        BigDecimal seconds = BigDecimal.valueOf(Double.parseDouble(text));
        long nanos = Math.round(seconds.remainder(BigDecimal.ONE).doubleValue() * 1e9);
        return Duration.ofSeconds(seconds.toBigInteger().longValueExact(), nanos);
    }

    private static <T> void addTime(SimpleModule module, Class<T> type, Function<String, T> parser) {
        KeyDeserializer fromText = new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) throws IOException {
                try {
                    return parser.apply(text);
                } catch (DateTimeException | ArithmeticException | NumberFormatException unfit) {
                    throw context.weirdStringException(text, type, "expected ISO 8601 (" + unfit.getMessage() + ")");
                }
            }
        };
        module.addKeyDeserializer(type, fromText);
        module.addDeserializer(type, new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                return type.cast(fromText.deserializeKey(context.readValue(in, String.class), context));
            }
        });
    }

    private static <V, T> JsonDeserializer<T> optional(Type content, Function<V, T> present, T empty) {
        return new JsonDeserializer<>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                return present.apply(
                        context.readValue(in, context.getTypeFactory().constructType(content)));
            }

            @Override
            public T getNullValue(DeserializationContext context) {
                return empty;
            }
        };
    }
}
