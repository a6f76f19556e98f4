package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;

/** Two PromQL queries that work like alert rules: any series is an objection. Each may be null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PrometheusSpec(
        @JsonPropertyDescription("A PromQL query. If it returns a series, a step up fails and a soak restarts.")
        @Size(min = 1, max = 2000) String failIf,

        @JsonPropertyDescription(
                "A PromQL query. While it returns a series, no higher stage begins, except in a return.")
        @Size(min = 1, max = 2000) String holdWhile) {
    static final PrometheusSpec UNSET = new PrometheusSpec(null, null);
}
