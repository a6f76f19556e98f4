package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/**
 * How the cluster walks from stage to stage; only the components from {@code hooks} on may be null.
 *
 * @param soak how long a stage must have been healthy before the next one
 * @param verify how long the gates watch each step
 * @param steps how many pods each step switches, absolute or in percent
 * @param progressDeadline a step that is not through by then is rolled back
 * @param automaticRollback false: a failed gate holds instead
 * @param hooks null: none
 * @param returnWithin null: seven days
 * @param maxIncidents null: five
 * @param prometheus null: no queries
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RolloutSpec(
        @JsonPropertyDescription(
                "How long the current stage must be healthy before the next one starts. Stage 1 waits only for the"
                        + " gates. 0s means no wait. At most 30d.")
        @Size(max = 24) @Default("24h")
        @ValidationRule(value = Rules.SOAK, message = Rules.SOAK_MESSAGE)
        String soak,

        @JsonPropertyDescription("How long all gates must pass after each step. Must be less than progressDeadline.")
        @Size(max = 24) @Default("30s")
        @ValidationRule(value = Rules.VERIFY, message = Rules.VERIFY_MESSAGE)
        String verify,

        @JsonPropertyDescription(
                "The total number of switched pods after each step: numbers from 1 to 9999, or percentages"
                        + " from 1% to 100%. All pods are switched in the end.")
        @Size(min = 1, max = 20) @Default("[\"1\", \"50%\", \"100%\"]")
        List<@Size(min = 1, max = 5) String> steps,

        @JsonPropertyDescription("A step that has not passed its gates in this time is rolled back. At most 24h.")
        @Size(max = 24) @Default("10m")
        @ValidationRule(value = Rules.PROGRESS_DEADLINE, message = Rules.PROGRESS_DEADLINE_MESSAGE)
        String progressDeadline,

        @JsonPropertyDescription(
                "Returns to the last good stage when a gate fails. If false, the cluster stays where it is"
                        + " and is Degraded.")
        @Default("true")
        Boolean automaticRollback,

        @JsonPropertyDescription("Webhooks: your own gate, and a receiver of Events.")
        // Left out of the digest of resources that do not have it, as it was before there was such a thing.
        @JsonInclude(JsonInclude.Include.NON_NULL)
        HooksSpec hooks,

        @JsonPropertyDescription(
                "For how long after leaving a stage the cluster returns to it without soaks and canaries. 7d if"
                        + " unset. 0s turns this off. At most 30d.")
        @Size(max = 24) @ValidationRule(value = Rules.SOAK, message = Rules.RETURN_WITHIN_MESSAGE)
        // A default in the schema would change the spec's digest, and so retry an aborted roll-out at an upgrade.
        @JsonInclude(JsonInclude.Include.NON_NULL)
        String returnWithin,

        @JsonPropertyDescription("How many incidents a soak tolerates before it restarts. 5 if unset.")
        @Min(0) @Max(RolloutSpec.MOST_INCIDENTS) @JsonInclude(JsonInclude.Include.NON_NULL)
        Integer maxIncidents,

        @JsonPropertyDescription("Queries of your own metrics. The chart's prometheus.url must name the server.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        PrometheusSpec prometheus) {
    /** The status lists each incident that counts. */
    public static final int MOST_INCIDENTS = 50;

    public RolloutSpec {
        soak = soak == null ? "24h" : soak;
        verify = verify == null ? "30s" : verify;
        steps = steps == null ? List.of("1", "50%", "100%") : List.copyOf(steps);
        progressDeadline = progressDeadline == null ? "10m" : progressDeadline;
        automaticRollback = automaticRollback == null || automaticRollback;
    }

    /** The defaults. */
    static final RolloutSpec UNSET = new RolloutSpec(null, null, null, null, null, null, null, null, null);

    /** {@code returnWithin}, or its default. */
    public String knownReturnWithin() {
        return returnWithin == null ? "7d" : returnWithin;
    }

    /** {@code maxIncidents}, or its default. */
    public int knownMaxIncidents() {
        return maxIncidents == null ? 5 : maxIncidents;
    }

    /** The queries; those that are not set are null. */
    public PrometheusSpec knownPrometheus() {
        return prometheus == null ? PrometheusSpec.UNSET : prometheus;
    }

    /** The hooks; those that are not set are null. */
    public HooksSpec knownHooks() {
        return hooks == null ? HooksSpec.UNSET : hooks;
    }
}
