package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.List;

/** The desired state of a pool. Every component but {@code cluster} may be null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "has(self.replicas) != has(self.scaling)",
        message = "set either replicas for a fixed size, or scaling to follow the work queue")
@ValidationRule(
        value = "has(self.template) || !has(self.scaling)",
        message = "scaling needs a template with a container that claims work")
public record RingRiftPoolSpec(
        @JsonPropertyDescription("The name of the RingRiftCluster in this namespace that the pods join. Immutable.")
        @Required
        @Size(min = 1, max = RingRiftCluster.MAX_NAME_LENGTH) @ValidationRule(value = Rules.UNCHANGED, message = "cluster cannot be changed: create another pool")
        String cluster,

        @SpecReplicas
        @JsonPropertyDescription("A fixed number of pods, instead of scaling. kubectl scale and KEDA can set it.")
        @Min(0) @Max(RingRiftPool.MOST_PODS) Integer replicas,

        @JsonPropertyDescription("Makes the number of pods follow the work queue, instead of replicas.")
        @ValidationRule(value = "self.min <= self.max", message = "min must be at most max")
        Scaling scaling,

        @JsonPropertyDescription(
                "A complete pod template; nothing is taken from the cluster's. The agent is added as a native sidecar,"
                        + " with the cluster's settings.")
        PodTemplateSpec template,

        @JsonPropertyDescription("Replaces the cluster's spec.work for the pods of this pool.")
        WorkSpec work) {

    /** How the size follows the work queue. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Scaling(
            @JsonPropertyDescription(
                    "The work types whose claimable items are counted. The workers themselves decide which"
                            + " types they claim.")
            @Required
            @Size(min = 1, max = 32) List<String> workTypes,

            @JsonPropertyDescription("The minimum number of pods.") @Min(0) @Max(RingRiftPool.MOST_PODS) @Default("0")
            Integer min,

            @JsonPropertyDescription(
                    "The maximum number of pods. It includes terminating pods, but not pods on lost nodes.")
            @Required
            @Min(0) @Max(RingRiftPool.MOST_PODS) Integer max,

            @JsonPropertyDescription(
                    "How many work items one pod runs at a time. It must match the worker's own setting.")
            @Min(1) @Max(10_000) @Default("1")
            Integer workPerPod,

            @JsonPropertyDescription("How long a pod must have been idle and not needed before it is removed.")
            @Size(max = 24) @Default("5m")
            @ValidationRule(
                    value = Rules.SOAK,
                    message = "idleFor must be a time of at most 720h (30d), such as 30s or 5m")
            String idleFor,

            @JsonPropertyDescription(
                    "If true, the pool is Ready once it has min pods and a working template, so that Helm and Flux"
                            + " wait neither for its queue nor for its size. Default: false.")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            Boolean readyAtMin) {

        public Scaling {
            workTypes = workTypes == null ? List.of() : List.copyOf(workTypes);
            min = min == null ? 0 : min;
            max = max == null ? 0 : max;
            workPerPod = workPerPod == null ? 1 : workPerPod;
            idleFor = idleFor == null ? "5m" : idleFor;
        }
    }
}
