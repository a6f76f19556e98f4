package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import java.util.Map;

/** The port and the Service for machines outside Kubernetes. No component is null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record OutsideSpec(
        @JsonPropertyDescription("The TCP port, in the pods and at the Service.") @Min(1) @Max(65535) @Default("8771")
        Integer port,

        @JsonPropertyDescription("The Service's type. Use ClusterIP behind an ingress.") @Default("LoadBalancer")
        ServiceType serviceType,

        @JsonPropertyDescription("DNS names or IPv4 addresses that point to the Service. They are added to the"
                + " agents' certificate.")
        @Size(max = 16) List<String> hostNames,

        @JsonPropertyDescription("At most 64 annotations for the Service, such as a load balancer's.")
        Map<String, String> annotations) {
    public OutsideSpec {
        port = port == null ? 8771 : port;
        serviceType = serviceType == null ? ServiceType.LOAD_BALANCER : serviceType;
        hostNames = hostNames == null ? List.of() : List.copyOf(hostNames);
        annotations = annotations == null ? Map.of() : Map.copyOf(annotations);
    }

    /** Whether a certificate can have this name. */
    public static boolean isHostName(String name) {
        String label = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";
        return isAddress(name) || (name.length() <= 253 && name.matches(label + "(\\." + label + ")*"));
    }

    public static boolean isAddress(String name) {
        String part = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
        return name.matches(part + "(\\." + part + "){3}");
    }
}
