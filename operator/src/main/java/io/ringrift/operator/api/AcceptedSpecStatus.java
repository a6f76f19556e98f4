package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** The spec that is in force, kept so that the operator can continue with it after a refused edit. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AcceptedSpecStatus(
        @JsonPropertyDescription("The target stage that is in force.")
        Integer stage,
        // A template may contain passwords. The plugin removes a field of this name from support bundles.
        @JsonPropertyDescription(
                "The spec as JSON, compressed with gzip, in base64. Unset if it is unknown or too large.")
        String secretData) {}
