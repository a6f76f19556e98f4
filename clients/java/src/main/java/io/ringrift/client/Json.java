package io.ringrift.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads and writes the API's JSON. */
final class Json {
    /** Numbers keep all their digits, as they do in the agent. */
    private static final ObjectMapper MAPPER = builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .addModule(ForeignTrees.module())
            .build();

    private Json() {}

    /** Times are ISO 8601 text with their own offset, durations are seconds, and optionals are their value or null. */
    static JsonMapper.Builder builder() {
        return JsonMapper.builder()
                .addModules(new Jdk8Module(), new JavaTimeModule(), IsoTimes.module())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .nodeFactory(new PortableNodes());
    }

    static ObjectMapper mapperWith(SimpleModule module) {
        return MAPPER.copy().registerModule(module);
    }

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** @throws IllegalArgumentException where it cannot be written as JSON */
    static JsonNode tree(Object value) {
        return value instanceof JsonNode node ? node : MAPPER.valueToTree(value);
    }

    /** @throws IllegalArgumentException where it cannot be written as JSON */
    static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * A copy of a user's value as JSON.
     *
     * @throws IllegalArgumentException whatever goes wrong; the message continues a sentence such as "The result"
     */
    static JsonNode snapshot(Object value, int maxBytes) {
        JsonNode json;
        int size;
        try {
            json = value instanceof JsonNode node ? node.deepCopy() : tree(value);
            size = write(json).length;
        } catch (RuntimeException | Error unfit) { // A cycle overflows the stack, and getters can throw anything.
            throw new IllegalArgumentException(
                    "is not JSON (" + ErrorText.of(unfit).lines().findFirst().orElse("") + ")");
        }
        if (size > maxBytes) {
            throw new IllegalArgumentException("has " + size + " bytes of JSON and may have " + maxBytes);
        }
        return json;
    }

    /** What an agent answered; a missing node where that is no JSON. */
    static JsonNode read(byte[] answer) {
        try {
            return MAPPER.readTree(answer);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    static JsonNode parse(String text) throws JsonProcessingException {
        return MAPPER.readTree(text);
    }

    /** The same content as maps, lists, strings, numbers and booleans. */
    static Object plain(JsonNode tree) {
        return MAPPER.convertValue(tree, Object.class);
    }

    static Stream<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    static Optional<String> text(JsonNode document, String field) {
        return Optional.ofNullable(document.path(field).asText(null));
    }

    static Duration seconds(JsonNode document, String field) {
        return Duration.ofMillis(Math.round(document.path(field).asDouble() * 1000));
    }

    /** Rounded up, because the API takes whole seconds. */
    static long seconds(Duration duration) {
        return duration.plusNanos(999_999_999).toSeconds();
    }
}
