package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** A stage above the current one that the cluster has left. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record FormerStage(
        @JsonPropertyDescription("The stage that was left.") Integer stage,

        @JsonPropertyDescription("When it was left. spec.rollout.returnWithin counts from this time.")
        String left) {}
