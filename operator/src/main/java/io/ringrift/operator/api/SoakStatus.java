package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** What the soak has counted. Times are in RFC 3339. Every component but the list may be null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record SoakStatus(
        @JsonPropertyDescription("The latest incidents, oldest first. Only those after healthySince count.")
        List<Entry> incidents,

        @JsonPropertyDescription("For how many milliseconds in total the gates did not hold.")
        Long unhealthyMillis,

        @JsonPropertyDescription("When the first trouble in that total began.")
        String unhealthyFrom,

        @JsonPropertyDescription("Until when nothing counts, because of a replaced pod or a drill.")
        String plannedUntil) {
    public SoakStatus {
        incidents = incidents == null ? List.of() : List.copyOf(incidents);
    }

    /** One incident. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Entry(
            @JsonPropertyDescription("declared-dead, leadership-lost, fallback or crashed.")
            String kind,

            @JsonPropertyDescription("The member to which it happened.")
            String member,

            @JsonPropertyDescription("When the incident happened.")
            String time) {}
}
