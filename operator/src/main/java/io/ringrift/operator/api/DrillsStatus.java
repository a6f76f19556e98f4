package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The latest drill of each kind, and the answer to the latest request. Every component may be null. */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DrillsStatus(
        @JsonPropertyDescription("The latest rollback drill.")
        DrillStatus rollback,

        @JsonPropertyDescription("The latest failover drill.")
        DrillStatus failover,

        @JsonPropertyDescription("The last processed value of the annotation ringrift.io/drill.")
        String request,

        @JsonPropertyDescription("Why that request was refused.")
        String refusal)
        implements DrillsStatusBuilder.With {

    /** The status of a cluster that was never asked for a drill. */
    public static final DrillsStatus NONE = new DrillsStatus(null, null, null, null);

    /** The drill that is under way. There is at most one. */
    public Optional<DrillStatus> running() {
        return Stream.of(rollback, failover)
                .filter(Objects::nonNull)
                .filter(drill -> drill.finished() == null)
                .findFirst();
    }
}
