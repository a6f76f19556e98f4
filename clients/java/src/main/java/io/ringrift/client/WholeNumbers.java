package io.ringrift.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Year;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads 3.0 and 1e6 as integers, because pandas and spreadsheets write them so. Jackson's own switch for that would
 * also cut 2.5 to 2.
 */
final class WholeNumbers extends BeanDeserializerModifier {
    /** This is Jackson's limit for an integer. Writing out an exponent of many digits could take minutes. */
    private static final int MOST_DIGITS = 1_000;

    private static final Set<Class<?>> INTEGERS = Set.of(
            byte.class,
            short.class,
            int.class,
            long.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            OptionalInt.class,
            OptionalLong.class,
            AtomicInteger.class,
            AtomicLong.class,
            Year.class);

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> standard) {
        return INTEGERS.contains(bean.getBeanClass()) ? new Reader(standard) : standard;
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config, ReferenceType type, BeanDescription bean, JsonDeserializer<?> standard) {
        return modifyDeserializer(config, bean, standard);
    }

    /** Jackson reads an array of primitives without the reader of its elements. */
    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config, ArrayType type, BeanDescription bean, JsonDeserializer<?> standard) {
        Class<?> element = type.getContentType().getRawClass();
        return element.isPrimitive() && INTEGERS.contains(element) ? new Reader(standard) : standard;
    }

    private static final class Reader extends DelegatingDeserializer {
        Reader(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Reader(standard);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !in.hasToken(JsonToken.START_ARRAY)) {
                return super.deserialize(in, context);
            }
            TokenBuffer copy = context.bufferForInputBuffering(in);
            copyWithIntegers(in, copy);
            try (JsonParser converted = new CheckedNumbers(copy.asParserOnFirstToken())) {
                return super.deserialize(converted, context);
            }
        }

        private static void copyWithIntegers(JsonParser in, TokenBuffer copy) throws IOException {
            if (in.hasToken(JsonToken.START_ARRAY)) {
                copy.writeStartArray();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    copyWithIntegers(in, copy);
                }
                copy.writeEndArray();
            } else if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && isWhole(in.getDecimalValue())) {
                copy.writeNumber(in.getDecimalValue().toBigInteger());
            } else {
                copy.copyCurrentStructure(in);
            }
        }

        private static boolean isWhole(BigDecimal number) {
            BigDecimal shortest = number.stripTrailingZeros();
            return shortest.scale() <= 0 && (long) shortest.precision() - shortest.scale() <= MOST_DIGITS;
        }
    }
}
