package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/**
 * A pod that gets no new work because it is about to go.
 *
 * @param deadline null without {@code spec.work.finishWithin}
 * @param work null if the pod holds none, or that is not known
 * @param held null if that is not known
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DrainingPod(
        @JsonPropertyDescription("The pod's name.") String pod,

        @JsonPropertyDescription("The pod's uid.") String uid,

        @JsonPropertyDescription("Why the pod is being removed: Replacement, ScaleIn or NodeDrain.")
        String reason,

        @JsonPropertyDescription(
                "When the pod stopped receiving new work. spec.work.finishWithin counts from this time.")
        String since,

        @JsonPropertyDescription("When the pod may be removed even if it still holds work.")
        String deadline,

        @JsonPropertyDescription("The id of the work item that it has held longest.")
        String work,

        @JsonPropertyDescription("Number of work items that it holds.")
        Integer held) {
    /** The reason of a pod that makes way for another of its name. */
    public static final String REPLACEMENT = "Replacement";

    /** The reason of a pod whose ordinal is beyond {@code spec.replicas}. */
    public static final String SCALE_IN = "ScaleIn";

    /** The reason of a pod whose node is unschedulable. */
    public static final String NODE_DRAIN = "NodeDrain";
}
