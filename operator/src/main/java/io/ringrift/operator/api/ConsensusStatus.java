package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Objects;

/**
 * Who leads, as the agents report it.
 *
 * @param mode the mode that every reachable agent runs; null while they differ or none is reachable
 * @param leader node id; null: there is none
 * @param epoch the highest epoch seen; never goes back
 * @param source {@code raft} or {@code bully}; null without a leader
 * @param term Raft's; 0 while Raft is off
 * @param voters who votes in Raft, or would
 * @param fallbackActive Bully decides leadership
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConsensusStatus(
        @JsonPropertyDescription("The consensus mode of all agents. Absent while they differ.")
        String mode,

        @JsonPropertyDescription("The leader's node id. Absent if there is no leader.")
        String leader,

        @JsonPropertyDescription("The leader's epoch, which is its fencing token. It never decreases.")
        Long epoch,

        @JsonPropertyDescription("The protocol that elected the leader: raft or bully.")
        String source,

        @JsonPropertyDescription("Raft's term, or 0 while Raft is off.")
        Long term,

        @JsonPropertyDescription("The members that vote in Raft, or will vote once it runs.")
        List<String> voters,

        @JsonPropertyDescription("True if Bully elects the leader.")
        Boolean fallbackActive) {
    public ConsensusStatus {
        voters = voters == null ? List.of() : List.copyOf(voters);
    }

    /**
     * Whether this is still that leadership. A leader that goes on under the other protocol takes a higher epoch.
     *
     * @param before may be null
     */
    public boolean continues(ConsensusStatus before) {
        return before != null
                && leader != null
                && leader.equals(before.leader)
                && (Objects.equals(epoch, before.epoch) || !Objects.equals(source, before.source));
    }
}
