package io.ringrift.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads an enum by its position if {@code @JsonFormat} makes Jackson write it so. Jackson's own switch against
 * positions ignores that annotation.
 */
final class NumberedEnums extends BeanDeserializerModifier {
    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> standard) {
        return standard instanceof EnumDeserializer && bean.findJsonValueAccessor() == null
                ? new Reader(standard, isNumeric(bean.findExpectedFormat()))
                : standard;
    }

    private static boolean isNumeric(JsonFormat.Value format) {
        return format != null && format.getShape().isNumeric();
    }

    private static final class Reader extends DelegatingDeserializer {
        private final boolean byPosition;

        Reader(JsonDeserializer<?> standard, boolean byPosition) {
            super(standard);
            this.byPosition = byPosition;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Reader(standard, byPosition);
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty field)
                throws JsonMappingException {
            return !byPosition && isNumeric(findFormatOverrides(context, field, handledType()))
                    ? new Reader(getDelegatee(), true).createContextual(context, field)
                    : super.createContextual(context, field);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
                return super.deserialize(in, context);
            }
            Object[] constants = handledType().getEnumConstants();
            int position = in.getIntValue();
            if (byPosition && position >= 0 && position < constants.length) {
                return constants[position];
            }
            throw context.weirdNumberException(
                    position, handledType(), "expected one of " + Arrays.toString(constants));
        }
    }
}
