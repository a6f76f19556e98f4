package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.time.Duration;
import java.util.Optional;

/**
 * How the operator treats pods that hold work items.
 *
 * @param finishWithin null: a roll or a scale-in does not wait for work
 * @param protect never null
 * @param holdDrains null: an eviction does not wait for work
 * @param output null: the agents' defaults hold; always null in a pool
 * @param keep the same
 */
@ValidationRule(
        value = "!has(self.holdDrains) || !self.holdDrains || has(self.finishWithin)",
        message = "holdDrains needs finishWithin beside it, such as 12h, so that every drain ends")
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkSpec(
        @JsonPropertyDescription(
                "How long a roll, a scale-in or, with holdDrains, a node drain waits for the work of a pod, from when it stops giving the pod new work. At most 30d. Unset: running work is interrupted. Lowering the stage never waits.")
        @Size(max = 24) @ValidationRule(value = Rules.FINISH_WITHIN, message = Rules.FINISH_WITHIN_MESSAGE)
        String finishWithin,

        @JsonPropertyDescription("Annotate a pod that has held a work item for 10 seconds, so that Karpenter and the"
                + " cluster autoscaler leave its node alone. Your own values for these annotations"
                + " take precedence.")
        @Default("false")
        Boolean protect,

        @JsonPropertyDescription("Make evictions wait for running work. Pods on an unschedulable node get no new work,"
                + " and are evicted when they are idle or finishWithin has passed.")
        Boolean holdDrains,

        @JsonPropertyDescription("Storage of job output on the voters. A change restarts nothing.")
        OutputSpec output,

        @JsonPropertyDescription(
                "How long finished work items are retained, if there is space. A change restarts nothing.")
        KeepSpec keep) {
    static final WorkSpec UNSET = new WorkSpec(null, null, null, null, null);

    public WorkSpec {
        protect = protect != null && protect;
    }

    /** Whether evictions wait for work. Without a deadline they never do. */
    public boolean holdsDrains() {
        return Boolean.TRUE.equals(holdDrains) && finishWithin != null;
    }

    /** Whether the nodes have to be watched. */
    public boolean needsNodes() {
        return holdsDrains() || protect;
    }

    /** How long a pod that is to go may keep working; empty if it may not. */
    public Optional<Duration> patience() {
        return Optional.ofNullable(finishWithin).map(Durations::parse).filter(Duration::isPositive);
    }
}
