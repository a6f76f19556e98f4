package io.ringrift.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Writes the JDK's types that Jackson refuses by default: times as ISO 8601 text, durations as seconds, optionals as
 * their value or null.
 * Jackson's own modules for them would be further jars, which programs with a fixed class path do not have.
 */
final class StandardTypes {
    private StandardTypes() {}

    static SimpleModule module() {
        SimpleModule module = new SimpleModule();
        add(module, TemporalAccessor.class, Object::toString);
        add(module, TemporalAmount.class, Object::toString);
        add(module, Duration.class, time -> time.getSeconds() + time.getNano() / 1e9);
        add(module, ZoneId.class, ZoneId::getId);
        // The name of the zone in brackets is not ISO 8601.
        add(module, ZonedDateTime.class, ZonedDateTime::toOffsetDateTime);
        add(module, Optional.class, value -> ((Optional<?>) value).orElse(null));
        add(module, OptionalInt.class, value -> value.isPresent() ? value.getAsInt() : null);
        add(module, OptionalLong.class, value -> value.isPresent() ? value.getAsLong() : null);
        add(module, OptionalDouble.class, value -> value.isPresent() ? value.getAsDouble() : null);
        return module;
    }

    private static <T> void add(SimpleModule module, Class<T> type, Function<T, Object> replacement) {
        module.addSerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(replacement.apply(value), out);
            }
        });
    }
}
