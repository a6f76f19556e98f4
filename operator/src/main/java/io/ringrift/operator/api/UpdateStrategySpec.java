package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import java.time.Duration;

/**
 * How quickly a roll replaces pods.
 *
 * @param maxUnavailable null: one pod at a time, even if the pods are unready
 * @param minReadySeconds null: ten
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UpdateStrategySpec(
        @JsonPropertyDescription("How many members may be unavailable once the first new pod has stayed ready: a number"
                + " from 1 to 9999, or 1% to 100% of replicas, rounded up. Majorities, jobs and disruption"
                + " budgets still hold pods. If unset, pods are replaced one at a time.")
        @Size(min = 1, max = 5) String maxUnavailable,

        @JsonPropertyDescription("How long a new pod must be ready before it counts as available. 10 if unset.")
        @Min(0) @Max(UpdateStrategySpec.MAX_MIN_READY_SECONDS) Integer minReadySeconds) {
    public static final int MAX_MIN_READY_SECONDS = 86_400;

    public static final UpdateStrategySpec UNSET = new UpdateStrategySpec(null, null);

    /** A pod that has been ready for a shorter time may still turn out to be broken. */
    public Duration minReady() {
        return Duration.ofSeconds(minReadySeconds == null ? 10 : minReadySeconds);
    }
}
