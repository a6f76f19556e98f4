package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/**
 * Who is alive, as the agents report it.
 *
 * @param mode the mode that every reachable agent runs; null while they differ or none is reachable
 * @param members all that the agents know of, or that there should be
 * @param alive of these
 * @param suspected of these
 * @param failed of these
 * @param fallbackActive on any agent HTTP decides though SWIM was wanted
 * @param unavailable never null
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MembershipStatus(
        @JsonPropertyDescription("The membership mode of all agents. Absent while they differ.")
        String mode,

        @JsonPropertyDescription("The number of members that the agents know, or that there should be.")
        Integer members,

        @JsonPropertyDescription("The number of ALIVE members.")
        Integer alive,

        @JsonPropertyDescription("The number of SUSPECTED members.")
        Integer suspected,

        @JsonPropertyDescription("The number of FAILED members.")
        Integer failed,

        @JsonPropertyDescription("True if any agent has fallen back from SWIM to HTTP polling.")
        Boolean fallbackActive,

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @JsonPropertyDescription("Up to 20 members that are down or do not answer, the leader and the voters first.")
        List<UnavailableMember> unavailable) {

    public MembershipStatus {
        unavailable = unavailable == null ? List.of() : List.copyOf(unavailable);
    }
}
