package io.ringrift.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Year;
import java.util.Date;
import java.util.regex.Pattern;

/**
 * Corrects Jackson's handling of times where it would change a value.
 *
 * <p>The wrappers also hide a field's {@code @JsonFormat} from Jackson's module for {@code java.time}, because stored
 * values are ISO 8601 whatever that annotation says.
 */
final class IsoTimes {
    // These are compared by name, because a runtime may lack the module java.sql.
    private static final String SQL_DATE = "java.sql.Date";
    private static final String SQL_TIMESTAMP = "java.sql.Timestamp";

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");
    private static final Pattern DAY = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern BEYOND_MILLIS = Pattern.compile(DAY + "T[\\d:]{8}\\.\\d{4,9}(Z|[-+]\\d\\d:\\d\\d)");

    private IsoTimes() {}

    static SimpleModule module() {
        return new SimpleModule("ringrift-iso-times")
                .setSerializerModifier(new Writers())
                .setDeserializerModifier(new Readers());
    }

    private static boolean isJavaTime(Class<?> type) {
        return type.getPackageName().equals("java.time") && !type.isEnum();
    }

    private static final class Writers extends BeanSerializerModifier {
        @Override
        @SuppressWarnings("unchecked") // Jackson passes only values of the bean's class.
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription bean, JsonSerializer<?> standard) {
            if (bean.getBeanClass().getName().equals(SQL_TIMESTAMP)) {
                return new TimestampWriter(standard);
            }
            return isJavaTime(bean.getBeanClass()) ? new TimeWriter((JsonSerializer<Object>) standard) : standard;
        }

        @Override
        public JsonSerializer<?> modifyKeySerializer(
                SerializationConfig config, JavaType type, BeanDescription bean, JsonSerializer<?> standard) {
            return type.getRawClass().getName().equals(SQL_DATE)
                    ? StdKeySerializers.getFallbackKeySerializer(config, type.getRawClass(), bean.getClassInfo())
                    : standard;
        }
    }

    private static final class TimeWriter extends JsonSerializer<Object> {
        private final JsonSerializer<Object> standard;

        TimeWriter(JsonSerializer<Object> standard) {
            this.standard = standard;
        }

        @Override
        public void serialize(Object time, JsonGenerator out, SerializerProvider provider) throws IOException {
            standard.serialize(time, out, provider);
        }
    }

    /** Jackson would cut off the microseconds that a database has returned. */
    private static final class TimestampWriter extends JsonSerializer<Date> implements ContextualSerializer {
        private final JsonSerializer<?> standard;

        TimestampWriter(JsonSerializer<?> standard) {
            this.standard = standard;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field)
                throws JsonMappingException {
            // Jackson returns another serializer only for a field with a format of its own.
            JsonSerializer<?> formatted = provider.handleSecondaryContextualization(standard, field);
            return formatted.equals(standard) ? this : formatted;
        }

        @Override
        public void serialize(Date time, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(time.toInstant().toString());
        }
    }

    private static final class Readers extends BeanDeserializerModifier {
        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> standard) {
            Class<?> type = bean.getBeanClass();
            if (type.getName().equals(SQL_DATE) || type.getName().equals(SQL_TIMESTAMP)) {
                return new SqlReader(standard);
            }
            return isJavaTime(type) ? new TimeReader(type, standard) : standard;
        }
    }

    private static final class TimeReader extends JsonDeserializer<Object> {
        private final Class<?> type;
        private final JsonDeserializer<?> standard;

        TimeReader(Class<?> type, JsonDeserializer<?> standard) {
            this.type = type;
            this.standard = standard;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            String text = in.getText();
            if (type == Year.class || !NUMBER.matcher(text).matches()) {
                return context.handleSecondaryContextualization(standard, null, context.constructType(type))
                        .deserialize(in, context);
            }
            if (type != Duration.class) {
                // Jackson would take milliseconds since 1970 for seconds.
                throw context.weirdStringException(text, type, "expected ISO 8601 text");
            }
            try {
                return duration(text);
            } catch (ArithmeticException tooLong) {
                throw context.weirdStringException(text, type, "expected fewer than 2^63 seconds");
            }
        }

        /** Jackson would cut 1.1179999999999999, which a sum of doubles gives, to less than 1118 ms. */
        private static Duration duration(String text) {
            double rough = Double.parseDouble(text);
            // Exact arithmetic on an exponent beyond a double's could take minutes.
            if (Double.isInfinite(rough)) {
                throw new ArithmeticException(text);
            }
            BigDecimal seconds = rough == 0 ? BigDecimal.ZERO : new BigDecimal(text);
            double nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).doubleValue();
            return Duration.ofSeconds(seconds.toBigInteger().longValueExact(), Math.round(nanos));
        }
    }

    /** Jackson would read a local day in UTC, and a timestamp only to the millisecond. */
    private static final class SqlReader extends DelegatingDeserializer {
        SqlReader(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new SqlReader(standard);
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty field)
                throws JsonMappingException {
            // A field with a pattern is written and read in the time zone of its annotation.
            return findFormatOverrides(context, field, handledType()).hasPattern()
                    ? context.handleSecondaryContextualization(
                            getDelegatee(), field, context.constructType(handledType()))
                    : super.createContextual(context, field);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (handledType().getName().equals(SQL_TIMESTAMP)) {
                return BEYOND_MILLIS.matcher(in.getText()).matches()
                        ? java.sql.Timestamp.from(context.readValue(in, Instant.class))
                        : super.deserialize(in, context);
            }
            return DAY.matcher(in.getText()).matches()
                    ? java.sql.Date.valueOf(context.readValue(in, LocalDate.class))
                    : super.deserialize(in, context);
        }
    }
}
