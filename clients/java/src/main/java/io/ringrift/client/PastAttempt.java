package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/**
 * An attempt at a work item that has ended.
 *
 * @param json the agent's whole entry, for fields that have no method here
 */
public record PastAttempt(JsonNode json) {
    /** The number of its claim. */
    public int attempt() {
        return json.path("attempt").asInt();
    }

    public String nodeId() {
        return json.path("node_id").asText();
    }

    /** Empty if it began before the agents kept a history. */
    public Optional<Instant> startedAt() {
        return Json.text(json, "started_at").map(Instant::parse);
    }

    public Instant endedAt() {
        return Instant.parse(json.path("ended_at").asText());
    }

    /** How it ended, such as {@code completed}, {@code failed}, {@code timed_out} or {@code interrupted}. */
    public String outcome() {
        return json.path("outcome").asText();
    }

    /** The first 256 bytes of its error, or the reason for its end. */
    public Optional<String> error() {
        return Json.text(json, "error");
    }
}
