package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A key and what it holds.
 *
 * @param value any JSON; numbers have all their digits
 * @param version rises with every write
 */
public record KeyValue(String key, JsonNode value, long version) {
    /**
     * The value as a record or another class of yours.
     *
     * @throws IllegalArgumentException it does not fit that class
     */
    public <T> T valueAs(Class<T> type) {
        return TypedJson.read(value, type, "The value of key " + key);
    }

    static KeyValue of(JsonNode document) {
        return new KeyValue(
                document.path("key").asText(),
                document.path("value"),
                document.path("version").asLong());
    }
}
