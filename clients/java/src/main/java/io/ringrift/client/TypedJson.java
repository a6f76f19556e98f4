package io.ringrift.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reads configs, results and values as the application's own classes. */
final class TypedJson {
    private static final ObjectMapper MAPPER = Json.builder()
            // During a deploy, old pods read what new ones have written.
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // Otherwise 2.5 would be 2.
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .addModule(new SimpleModule("ringrift-whole-numbers").setDeserializerModifier(new WholeNumbers()))
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            // Otherwise month 3 would be April.
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .addModule(new SimpleModule("ringrift-enums").setDeserializerModifier(new NumberedEnums()))
            // Otherwise 2 would be true, 65 would be 'A', and "" would be null.
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withCoercionConfig(
                    UUID.class, uuid -> uuid.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
            // Text such as "2.10" loses nothing, and is how Python writes an exact number.
            .withCoercionConfigDefaults(all -> all.setCoercion(CoercionInputShape.String, CoercionAction.TryConvert)
                    .setAcceptBlankAsEmpty(false))
            // Otherwise a time would lose the part that its class cannot hold.
            .defaultLeniency(false)
            .build();

    private TypedJson() {}

    /** @param subject begins the error message, as in "The config of work a" */
    static <T> T read(JsonNode json, Class<T> type, String subject) {
        // From the tree, a Map would get a BigDecimal where programs expect a Double.
        try (JsonParser parser = MAPPER.createParser(json.isMissingNode() ? "null" : json.toString())) {
            return MAPPER.readValue(new CheckedNumbers(parser), type);
        } catch (JsonProcessingException unfit) {
            // Jackson advises settings that the application cannot reach.
            String reason = String.valueOf(unfit.getOriginalMessage())
                    .replaceFirst(" \\(((set|enable|disable) .?(Deserialization|Mapper)|but (could|might) if).*", "");
            throw new IllegalArgumentException(
                    subject + " does not fit " + type.getSimpleName() + place(unfit) + ": " + reason, unfit);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static String place(JsonProcessingException unfit) {
        if (!(unfit instanceof JsonMappingException mapping)
                || mapping.getPath().isEmpty()) {
            return "";
        }
        return mapping.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                .collect(Collectors.joining("", " at ", ""));
    }
}
