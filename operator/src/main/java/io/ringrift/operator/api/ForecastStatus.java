package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** What the protocols in the shadow would have done. Times are in RFC 3339. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record ForecastStatus(
        @JsonPropertyDescription("When counting started. It restarts if a profile or shadow setting changes.")
        String since,

        @JsonPropertyDescription("SWIM's profile, if SWIM runs in shadow mode.")
        String swimProfile,

        @JsonPropertyDescription("Raft's profile, if Raft runs in shadow mode.")
        String raftProfile,

        @JsonPropertyDescription("The incidents in shadow mode, by kind.")
        List<Count> counts) {
    public ForecastStatus {
        counts = counts == null ? List.of() : List.copyOf(counts);
    }

    /** The incidents of one kind. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Count(
            @JsonPropertyDescription("declared-dead, leadership-lost or fallback.")
            String kind,

            @JsonPropertyDescription("The number of incidents.")
            Integer count,

            @JsonPropertyDescription("The member affected by the last incident.")
            String member,

            @JsonPropertyDescription("The time of the last incident.")
            String time) {}
}
