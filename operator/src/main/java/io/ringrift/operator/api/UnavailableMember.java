package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A member that does not answer the operator, or that the other members do not hear. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record UnavailableMember(
        @JsonPropertyDescription("The member's name.") String name,

        @JsonPropertyDescription(
                "FAILED, SUSPECTED or LEFT, as the agents see it. Otherwise UNREACHABLE, or ALIVE if its pod is ready"
                        + " and only the operator gets no answer.")
        String state,

        @JsonPropertyDescription("True if its agent answers the operator.")
        Boolean answers,

        @JsonPropertyDescription("What is known of the cause.")
        String reason,

        @JsonPropertyDescription("When the operator noticed that the member is unavailable.")
        String since) {
    /** The state of a member that does not answer, and that no agent has accused. */
    public static final String UNREACHABLE = "UNREACHABLE";
}
