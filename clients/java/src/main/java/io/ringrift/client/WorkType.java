package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.OptionalInt;

/**
 * The counts and settings of one type of work.
 *
 * @param json the agent's whole answer, for fields that have no method here
 */
public record WorkType(JsonNode json) {
    public String name() {
        return json.path("work_type").asText();
    }

    /** The number of items with a {@linkplain WorkItem#status status}. */
    public long count(String status) {
        return json.path(status).asLong();
    }

    /** How many items may be claimed or running at once; empty if there is no limit. */
    public OptionalInt limit() {
        return json.hasNonNull("limit") ? OptionalInt.of(json.path("limit").asInt()) : OptionalInt.empty();
    }

    public boolean isPaused() {
        return json.path("paused").asBoolean();
    }
}
