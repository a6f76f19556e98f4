package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/**
 * One change of stage that is over.
 *
 * @param stage where it led to
 * @param from where it came from; null: the first
 * @param started RFC 3339
 * @param finished RFC 3339
 * @param result {@code Succeeded}, {@code RolledBack} or {@code Superseded}
 * @param reason one word
 * @param message a sentence
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryEntry(
        @JsonPropertyDescription("The target stage of the change.")
        Integer stage,

        @JsonPropertyDescription("The stage before the change.")
        Integer from,

        @JsonPropertyDescription("When the change started.") String started,

        @JsonPropertyDescription("When the change finished.")
        String finished,

        @JsonPropertyDescription("Succeeded, RolledBack or Superseded.")
        String result,

        @JsonPropertyDescription("The reason for the result, in one word.")
        String reason,

        @JsonPropertyDescription("The reason for the result, in a sentence.")
        String message) {}
