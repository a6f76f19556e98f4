package io.ringrift.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.stream.Collectors;

/** Reads configs, results and values as the application's own classes. */
final class TypedJson {
    private static final ObjectMapper MAPPER = Json.builder()
            // During a deploy, old pods read what new ones have written.
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            // Otherwise a time would lose the part that its class cannot hold.
            .defaultLeniency(false)
            .build();

    private TypedJson() {}

    /** @param subject begins the error message, as in "The config of work a" */
    static <T> T read(JsonNode json, Class<T> type, String subject) {
        try {
            // From the tree, a Map would get a BigDecimal where programs expect a Double.
            return MAPPER.readValue(json.isMissingNode() ? "null" : json.toString(), type);
        } catch (JsonProcessingException unfit) {
            // Jackson advises settings that the application cannot reach.
            String reason = String.valueOf(unfit.getOriginalMessage())
                    .replaceFirst(" \\((set .?Deserialization|but could if coercion).*", "");
            throw new IllegalArgumentException(
                    subject + " does not fit " + type.getSimpleName() + place(unfit) + ": " + reason, unfit);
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
