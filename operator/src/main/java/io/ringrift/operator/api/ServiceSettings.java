package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import java.util.Map;

/** The Service that leads to any ready member. No component is null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record ServiceSettings(
        @JsonPropertyDescription("The Service's type.") @Default("ClusterIP")
        ServiceType type,

        @JsonPropertyDescription("At most 64 annotations for this Service alone, such as a load balancer's.")
        Map<String, String> annotations) {
    public static final ServiceSettings UNSET = new ServiceSettings(null, null);

    public ServiceSettings {
        type = type == null ? ServiceType.CLUSTER_IP : type;
        annotations = annotations == null ? Map.of() : Map.copyOf(annotations);
    }
}
