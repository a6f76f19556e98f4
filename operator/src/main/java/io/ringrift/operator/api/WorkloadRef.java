package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * A workload in the same namespace that somebody else owns and that gets the sidecar.
 *
 * @param kind {@code StatefulSet}
 * @param name its name
 * @param stateVolume null if the state is in emptyDirs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record WorkloadRef(
        @JsonPropertyDescription("Kind of the workload: StatefulSet.")
        @Size(min = 1, max = 63) @Default("StatefulSet")
        @ValidationRule(
                value = "self == 'StatefulSet'",
                message = "kind must be StatefulSet: agents need the stable names that only its pods have")
        String kind,

        @JsonPropertyDescription("Name of the workload, in the resource's own namespace.")
        @Required
        @Size(min = 1, max = 63) String name,

        @JsonPropertyDescription("A persistent volume of the workload for the replicated state: the name of one of its"
                + " volumeClaimTemplates, or of a volume with a persistentVolumeClaim. The agent mounts only its own"
                + " directory, below .ringrift. If unset, the state is in emptyDirs. It can be added at any time.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Size(min = 1, max = 63) String stateVolume) {
    public WorkloadRef {
        kind = kind == null ? "StatefulSet" : kind;
    }
}
