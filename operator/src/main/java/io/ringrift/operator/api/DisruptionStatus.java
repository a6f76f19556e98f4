package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A member that is to be replaced, removed or updated, and what it waits for. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DisruptionStatus(
        @JsonPropertyDescription("The pod's name.") String pod,

        @JsonPropertyDescription(
                "Why it must be replaced, removed or updated: ScaleIn, NodeDrain, AgentImage, Template or Placement.")
        String cause,

        @JsonPropertyDescription("What it waits for: StateCopy, Majority, Job, Pause, Owner or Turn.")
        String waitsFor,

        @JsonPropertyDescription("The details, with the deadline or the remedy.")
        String message) {}
