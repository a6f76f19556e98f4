package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * What the operator remembers of the replicated state, so that its loss is known though every disk of its group is gone. Any component may
 * be null. Once there has been a state, an {@link #empty} record stays, so that the next group's lock tokens are higher.
 *
 * @param group the Raft group that holds it; null in a record from before groups had names
 * @param entries how long the group's log was at least
 * @param heldSince since when that group is known to hold anything, RFC 3339; null: none is
 * @param recoveryGeneration the one that all of this is about
 * @param lost the last loss that matters still
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ReplicatedStateStatus(
        @JsonPropertyDescription("The Raft group that holds the state. Absent if the agents do not report it.")
        String group,

        @JsonPropertyDescription("A lower bound for the length of the group's log.")
        Long entries,

        @JsonPropertyDescription("When the group was first seen to hold data.")
        String heldSince,

        @JsonPropertyDescription(
                "The recovery generation in force. With ephemeralState, the operator may raise it above the spec's.")
        Integer recoveryGeneration,

        @JsonPropertyDescription("The last loss of replicated state, until it is acknowledged.")
        LostState lost,

        @JsonPropertyDescription("How far the log had come at least. A later leader with less reveals restored disks.")
        LogPosition position,

        @JsonPropertyDescription("True while the group is known only from a deleted resource of the same name.")
        Boolean inherited)
        implements ReplicatedStateStatusBuilder.With {

    public ReplicatedStateStatus(
            String group, Long entries, String heldSince, Integer recoveryGeneration, LostState lost) {
        this(group, entries, heldSince, recoveryGeneration, lost, null, null);
    }

    /** The record of a cluster whose state is gone, and whose loss needs no more attention. */
    public static ReplicatedStateStatus empty(int recoveryGeneration) {
        return new ReplicatedStateStatus(null, null, null, recoveryGeneration, null);
    }

    /** The recovery generation in force: the spec's, or a higher one that the operator has recorded. The status may be null. */
    public static int generationInForce(ConsensusSpec spec, ReplicatedStateStatus status) {
        int recorded = status == null || status.recoveryGeneration == null ? 0 : status.recoveryGeneration;
        return Math.max(spec.recoveryGeneration(), recorded);
    }

    /** Whether no state is held and no loss is shown. The status may be null. */
    public static boolean isBlank(ReplicatedStateStatus status) {
        return status == null || (status.group == null && status.heldSince == null && status.lost == null);
    }

    /** Whether anything was stored, and is not known to be lost. The status may be null. */
    public static boolean isHeld(ReplicatedStateStatus status) {
        return status != null && status.heldSince != null;
    }

    /** The group whose state clients rely on. A resource that was created anew may have new disks on purpose. */
    public Optional<String> requiredGroup() {
        return Optional.ofNullable(group)
                .or(() -> Optional.ofNullable(lost).map(LostState::group))
                .filter(_ -> !Boolean.TRUE.equals(inherited));
    }

    /** Whether that Raft group is known to hold state, or to have lost it. */
    public boolean names(String raftGroup) {
        return raftGroup.equals(group) || (lost != null && raftGroup.equals(lost.group()));
    }

    /**
     * Replicated state that went with all disks of its group, or with their return to earlier copies.
     *
     * @param group null where its agents did not name it, or the group goes on
     * @param since when that was found, RFC 3339
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record LostState(
            @JsonPropertyDescription("The Raft group that held the lost state. Absent if the agents did not report it.")
            String group,

            @JsonPropertyDescription("When the loss was detected.")
            String since,

            @JsonPropertyDescription("True if only recent changes are lost, because the disks are earlier copies.")
            Boolean wentBack) {
        public LostState(String group, String since) {
            this(group, since, null);
        }

        /** Whether the group goes on with an earlier state. */
        public boolean partial() {
            return Boolean.TRUE.equals(wentBack);
        }
    }
}
