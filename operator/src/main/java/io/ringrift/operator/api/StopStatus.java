package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** How far a cluster with zero replicas has stopped, or has started again. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StopStatus(
        @JsonPropertyDescription("Stopping, Blocked while the stop would lose the state, Stopped or Starting.")
        String phase,

        @JsonPropertyDescription("When the stop was requested. In the phase Starting, when that began.")
        String since,

        @JsonPropertyDescription("What the stop or the start waits for, other than the members' jobs.")
        String waitsFor,

        @JsonPropertyDescription("True if the stop ended an ephemeral state, so that its loss is not reported.")
        Boolean stateGivenUp) {

    public static final String STOPPING = "Stopping";
    public static final String BLOCKED = "Blocked";
    public static final String STOPPED = "Stopped";
    public static final String STARTING = "Starting";
}
