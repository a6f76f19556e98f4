package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The cluster's record of a {@link Sweep}. Its counts include the items that the cluster has forgotten.
 *
 * @param json the agent's whole answer, for fields that have no method here
 */
public record SweepStatus(JsonNode json) {
    public String name() {
        return json.path("name").asText();
    }

    public String type() {
        return json.path("work_type").asText();
    }

    /** How many items it will have; empty while its submitter does not know that. */
    public OptionalLong size() {
        return json.hasNonNull("size") ? OptionalLong.of(json.path("size").asLong()) : OptionalLong.empty();
    }

    public long submitted() {
        return json.path("submitted").asLong();
    }

    /** Whether its size is known, and that many items were submitted. */
    public boolean isSubmissionComplete() {
        return json.path("submission_complete").asBoolean();
    }

    /** The number of items that are pending, running (or claimed), completed, failed, cancelled or deleted. */
    public long count(String status) {
        return json.path(status).asLong();
    }

    /** How many items have ended and are no longer kept. */
    public long forgotten() {
        return Json.elements(json.path("forgotten")).mapToLong(JsonNode::asLong).sum();
    }

    /** How many results are held until somebody collects or {@linkplain WorkSelection#release releases} them. */
    public long held() {
        return json.path("held").asLong();
    }

    /** The space that its items take in the replicated state. */
    public long bytes() {
        return json.path("bytes").asLong();
    }

    /** Whether its pending items wait until somebody collects its results. */
    public boolean isBehind() {
        return json.path("behind").asBoolean();
    }

    public long failedAttempts() {
        return json.path("failed_attempts").asLong();
    }

    /** The first 256 bytes of the error of the latest failed attempt. */
    public Optional<String> lastError() {
        return Json.text(json.path("last_error"), "error");
    }

    long unfinished() {
        return count("pending") + count("running");
    }

    long keptResults() {
        return count("completed") + count("failed") + count("cancelled") - forgotten();
    }
}
