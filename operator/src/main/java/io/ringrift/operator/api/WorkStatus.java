package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/**
 * What the operator does for work items while pods are replaced or removed.
 *
 * @param members how many members stay, even if {@code spec.replicas} is lower
 * @param draining never null
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record WorkStatus(
        @JsonPropertyDescription(
                "Number of members that are kept: more than spec.replicas while a scale-in waits for work.")
        Integer members,

        @JsonPropertyDescription("Pods that get no new work because they are about to be removed.")
        List<DrainingPod> draining) {
    public WorkStatus {
        draining = draining == null ? List.of() : List.copyOf(draining);
    }
}
