package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * One drill. It is written before it is acted on, so another operator can continue it. Whatever happened to the cluster
 * between {@code started} and {@code finished} may have been caused by it. Times are in RFC 3339.
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record DrillStatus(
        @JsonPropertyDescription("Lowering, Returning or FailingOver while it runs; then Passed, Failed or Aborted.")
        String phase,

        @JsonPropertyDescription("A description of the drill's progress or result.")
        String message,

        @JsonPropertyDescription("The time in the request.") String requested,

        @JsonPropertyDescription("When the drill started.") String started,

        @JsonPropertyDescription("When the stage was lowered or the agent crashed. The times count from here.")
        String triggered,

        @JsonPropertyDescription("When the deadline of the current phase began.")
        String since,

        @JsonPropertyDescription("When the drill ended.") String finished,

        @JsonPropertyDescription("When a drill of this kind last passed.")
        String lastPassed,

        @JsonPropertyDescription("The stage before and after the drill.")
        Integer stage,

        @JsonPropertyDescription("The stage that a rollback drill goes down to.")
        Integer to,

        @JsonPropertyDescription("The number of members.") Integer members,

        @JsonPropertyDescription("The agents' image.") String agentImage,

        @JsonPropertyDescription("The leader before the drill.")
        String leader,

        @JsonPropertyDescription("That leader's epoch.") Long epoch,

        @JsonPropertyDescription("How often that leader's agent had restarted before the drill.")
        Integer restarts,

        @JsonPropertyDescription("The first leader after the crash, or the first other one during a rollback drill.")
        String successor,

        @JsonPropertyDescription("How long the leader was interrupted during a rollback drill, as its agent measured.")
        Double leaderInterruptedSeconds,

        @JsonPropertyDescription("The start of the soak before the drill. A passed drill restores it.")
        String healthySince,

        @JsonPropertyDescription("Why the drill failed. A rollback drill still tries to return.")
        String failure,

        @JsonPropertyDescription("True if the operator restarted during the drill, so that times may be too long.")
        Boolean operatorRestarted,

        @JsonPropertyDescription("The measured times, in the order in which they were taken.")
        List<Time> times)
        implements DrillStatusBuilder.With {
    public static final String LOWERING = "Lowering";
    public static final String RETURNING = "Returning";
    public static final String FAILING_OVER = "FailingOver";
    public static final String PASSED = "Passed";
    public static final String FAILED = "Failed";
    public static final String ABORTED = "Aborted";

    public DrillStatus {
        times = times == null ? List.of() : List.copyOf(times);
    }

    /** The stage that the cluster is to run while this drill is under way. */
    public int targetStage() {
        return LOWERING.equals(phase) ? to : stage;
    }

    /** How long it took until something became true. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Time(
            @JsonPropertyDescription("The milestone that was reached, such as OneLeader.")
            String until,

            @JsonPropertyDescription("Seconds since the drill was triggered, on the operator's clock.")
            Double seconds) {}
}
