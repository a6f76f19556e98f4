package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** The evictions that have not separated the voters, so that no operator repeats them. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record PlacementStatus(
        @JsonPropertyDescription("The last moves of a voter that have gained nothing so far, newest first.")
        @JsonInclude(JsonInclude.Include.ALWAYS)
        List<Move> moves) {

    public PlacementStatus {
        moves = moves == null ? List.of() : List.copyOf(moves);
    }

    /** One eviction of a voter. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Move(
            @JsonPropertyDescription("The number of different nodes plus that of different zones, before the move.")
            int spread,

            @JsonPropertyDescription("Digest of the nodes that could take a voter.")
            String nodes,

            @JsonPropertyDescription("When the move was tried.")
            String time) {}
}
