package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * What waits for a queue that has been switched off. Nobody can read such a queue, so this is the operator's only source.
 *
 * @param copies never null
 * @param busy never null
 * @param pending null until the voters have answered
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record SuspensionStatus(
        @JsonPropertyDescription("When the queue was switched off.")
        String since,

        @JsonPropertyDescription("Why it is off: Stage, ModeOverride, Drill, Rollback, RollingOut or Resuming.")
        String cause,

        @JsonPropertyDescription("The number of voters in Raft's group. A majority must keep their copies.")
        Integer voters,

        @JsonPropertyDescription("The members that still have a copy of the replicated state.")
        List<Copy> copies,

        @JsonPropertyDescription("True if busy is complete. Otherwise every pod that is older may hold work.")
        Boolean busyKnown,

        @JsonPropertyDescription("The pods and outside workers that held work. At most 1000.")
        List<BusyPod> busy,

        @JsonPropertyDescription("The number of pending work items.")
        Long pending)
        implements SuspensionStatusBuilder.With {

    public SuspensionStatus {
        copies = copies == null ? List.of() : List.copyOf(copies);
        busy = busy == null ? List.of() : List.copyOf(busy);
    }

    /** Whether the voters have said who held work. */
    public boolean wasRead() {
        return pending != null;
    }

    /** One member's copy of Raft's log. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Copy(
            @JsonPropertyDescription("The member's name.") String pod,

            @JsonPropertyDescription("The uid of the pod whose emptyDir has the copy. Unset if it is on a volume.")
            String uid) {}

    /** One holder of work. Its jobs may have ended, but their results exist only there. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record BusyPod(
            @JsonPropertyDescription("The name of the pod or the outside worker.")
            String pod,

            @JsonPropertyDescription("The pod's uid. Set only for members.")
            String uid,

            @JsonPropertyDescription("The id of the work item that it has held longest.")
            String work,

            @JsonPropertyDescription("The number of work items that it holds.")
            Integer held,

            @JsonPropertyDescription("When it claimed that item.")
            String since) {}
}
