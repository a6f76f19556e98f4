package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A piece of work as the cluster sees it.
 *
 * @param json the agent's whole answer, for fields that have no method here
 */
public record WorkItem(JsonNode json) {
    private static final Set<String> OVER = Set.of("completed", "failed", "cancelled");

    public String id() {
        return json.path("work_id").asText();
    }

    public String type() {
        return json.path("work_type").asText();
    }

    /** The name of its {@link Sweep}; empty if it has none. */
    public Optional<String> sweep() {
        return Json.text(json, "sweep");
    }

    /** The configuration with which it was submitted. */
    public JsonNode config() {
        return json.path("config");
    }

    /**
     * The configuration as a record or another class of yours.
     *
     * @throws IllegalArgumentException it does not fit that class
     */
    public <T> T configAs(Class<T> type) {
        return TypedJson.read(config(), type, "The config of work " + id());
    }

    /** One of pending, claimed, running, completed, failed and cancelled. */
    public String status() {
        return json.path("status").asText();
    }

    /** Whether it is completed, has failed for good or was cancelled. */
    public boolean isOver() {
        return OVER.contains(status());
    }

    /** The number of the last claim, higher with each one. */
    public int attempt() {
        return json.path("attempt").asInt();
    }

    /** How often it was given back without using an attempt. */
    public int interruptions() {
        return json.path("interruptions").asInt();
    }

    /**
     * Why it is pending: {@code dependencies}, {@code retry_pause}, {@code not_before}, {@code paused}, {@code limit},
     * {@code busy} or {@code no_worker}. Only {@link WorkQueue#get} and {@link WorkQueue#list} tell.
     */
    public Optional<String> pendingReason() {
        return Json.text(json, "pending_reason");
    }

    /** The same as a phrase for people. */
    public Optional<String> pendingMessage() {
        return Json.text(json, "pending_message");
    }

    boolean isLastAttempt() {
        return json.path("attempts").asInt() >= json.path("max_attempts").asInt(Integer.MAX_VALUE);
    }

    /** How the log names it. */
    String label() {
        return "Work " + id() + " (" + type() + ")";
    }

    /** The node that holds it, or held it last. */
    public Optional<String> claimedBy() {
        return Json.text(json, "claimed_by");
    }

    /** The name of the limited token that submitted it; empty for the cluster's credential. */
    public Optional<String> submittedBy() {
        return Json.text(json, "submitted_by");
    }

    /** The progress that its worker reported last; a missing node where there is none. */
    public JsonNode progress() {
        return json.path("progress");
    }

    /**
     * The last progress as a class of yours; empty if there is none.
     *
     * @throws IllegalArgumentException it does not fit that class
     */
    public <T> Optional<T> progressAs(Class<T> type) {
        return Optional.ofNullable(TypedJson.read(progress(), type, "The progress of work " + id()));
    }

    /**
     * The result of completed work.
     *
     * @throws WorkFailedException the work has failed or was cancelled
     * @throws IllegalStateException the work has not ended
     */
    public JsonNode result() {
        if (!isOver()) {
            throw new IllegalStateException(
                    label() + " is " + status() + ", and has no result yet. Wait for it with work().await.");
        }
        if (!status().equals("completed")) {
            throw new WorkFailedException(this);
        }
        return json.path("result");
    }

    /**
     * The result as a record or another class of yours; null if the function returned null.
     *
     * @throws WorkFailedException the work has failed or was cancelled
     * @throws IllegalStateException the work has not ended
     * @throws IllegalArgumentException the result does not fit that class
     */
    public <T> T resultAs(Class<T> type) {
        return TypedJson.read(result(), type, "The result of work " + id());
    }

    /** The last error of work that is not completed. */
    public JsonNode error() {
        return json.path("error");
    }

    public Instant createdAt() {
        return Instant.parse(json.path("created_at").asText());
    }

    /** When its latest attempt began. */
    public Optional<Instant> startedAt() {
        return Json.text(json, "started_at").map(Instant::parse);
    }

    /** Its first and its latest attempts, eight at most. */
    public List<PastAttempt> history() {
        return Json.elements(json.path("history")).map(PastAttempt::new).toList();
    }

    /** When its status changed last. */
    public Instant changedAt() {
        return Instant.parse(json.path("changed_at").asText());
    }
}
