package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * URLs of the user's own, http or https, without a user's name in them. The operator calls only hosts that its administrator allows.
 *
 * @param gate null: nobody has to agree to a step
 * @param events null: Events go to Kubernetes alone
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HooksSpec(
        @JsonPropertyDescription(
                "A URL that must answer GET with 2xx before each step up. The roll-out waits until it does."
                        + " The chart's hooks.hosts must list the host.")
        @Size(max = 1000) @ValidationRule(value = Rules.HOOK_URL, message = Rules.HOOK_URL_MESSAGE)
        String gate,

        @JsonPropertyDescription("A URL that receives each Event of this resource once, as JSON in a POST. The chart's"
                + " hooks.hosts must list the host.")
        @Size(max = 1000) @ValidationRule(value = Rules.HOOK_URL, message = Rules.HOOK_URL_MESSAGE)
        String events) {
    /** What such a URL looks like. */
    public static final String URL_PATTERN = "^https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?([/?][^ #]*)?$";

    static final HooksSpec UNSET = new HooksSpec(null, null);
}
