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

        @JsonPropertyDescription("The total time in which the gates did not pass, in milliseconds.")
        Long unhealthyMillis,

        @JsonPropertyDescription("When the first unhealthy period in that total began.")
        String unhealthyFrom,

        @JsonPropertyDescription("Problems are ignored until this time, because of a pod replacement or a drill.")
        String plannedUntil,

        @JsonPropertyDescription(
                "The soak counts only up to this time, when failIf last answered. Unset once it has passed.")
        String checkedUntil,

        @JsonPropertyDescription("True while the soak is paused because failIf has no answer.")
        Boolean unanswered) {
    public SoakStatus {
        incidents = incidents == null ? List.of() : List.copyOf(incidents);
    }

    /** One incident. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Entry(
            @JsonPropertyDescription("declared-dead, leadership-lost, fallback, fault or crashed.")
            String kind,

            @JsonPropertyDescription("The affected member.") String member,

            @JsonPropertyDescription("When the incident happened.")
            String time) {}
}
