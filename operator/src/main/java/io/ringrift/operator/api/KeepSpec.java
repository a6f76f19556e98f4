package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.time.Duration;
import java.util.Optional;

/** How long finished work items stay. A component that is null is left to the agents' default. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeepSpec(
        @JsonPropertyDescription("Retention of completed and cancelled items, from 1s to 365d. Default: 3d.")
        @Size(max = 24) @ValidationRule(value = Rules.KEEP, message = KeepSpec.ALLOWED)
        String completed,

        @JsonPropertyDescription("Retention of failed items, from 1s to 365d. Default: 7d.")
        @Size(max = 24) @ValidationRule(value = Rules.KEEP, message = KeepSpec.ALLOWED)
        String failed) {
    public static final String ALLOWED = "must be a time from 1s to 365d, such as 30m, 24h or 7d";

    private static final long MAX_SECONDS = Duration.ofDays(365).toSeconds();

    /** Empty if the time is not set, or is not allowed. */
    public static Optional<Long> seconds(String time) {
        try {
            return Optional.ofNullable(time)
                    .map(text -> Durations.parse(text).toSeconds())
                    .filter(seconds -> seconds >= 1 && seconds <= MAX_SECONDS);
        } catch (IllegalArgumentException noTime) {
            return Optional.empty();
        }
    }
}
