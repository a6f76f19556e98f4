package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * What {@code kubectl get} shows in columns that no path into other fields can make.
 *
 * @param stage the actual stage, and where it should be while that differs: {@code 1->2}
 * @param ready ready pods of wanted ones: {@code 5/5}
 * @param alive members alive of all wanted ones: {@code 5/5}
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Summary(
        @JsonPropertyDescription("The current stage, followed by -> and spec.stage while they differ.")
        String stage,

        @JsonPropertyDescription("Ready pods and desired pods, such as 5/5.")
        String ready,

        @JsonPropertyDescription("Alive members and desired members, such as 5/5.")
        String alive,

        @JsonPropertyDescription("On, Off, or Suspended if it is off and something waits for it.")
        String queue,

        @JsonPropertyDescription("Complete, Moving, NotReady, Soaking, Verifying, Paused, Waiting, Failed or DataLoss.")
        String rollout)
        implements SummaryBuilder.With {
    public static final Summary EMPTY = SummaryBuilder.builder().build();
}
