package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.ringrift.operator.model.ClusterModel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Has the Prometheus operator scrape every agent. Made only where that operator's CRD is. */
public final class DesiredPodMonitor {

    static final String API_VERSION = "monitoring.coreos.com/v1";
    static final String KIND = "PodMonitor";

    private DesiredPodMonitor() {}

    public static GenericKubernetesResource of(ClusterModel model) {
        ObjectMeta metadata = model.metadata(model.name());
        metadata.setLabels(model.platform().podMonitorLabels(metadata.getLabels()));
        return new GenericKubernetesResourceBuilder()
                .withApiVersion(API_VERSION)
                .withKind(KIND)
                .withMetadata(metadata)
                .addToAdditionalProperties(
                        "spec",
                        Map.of(
                                "selector", Map.of("matchLabels", model.selector()),
                                "podMetricsEndpoints", List.of(endpoint(model))))
                .build();
    }

    private static Map<String, Object> endpoint(ClusterModel model) {
        var endpoint = new LinkedHashMap<String, Object>();
        endpoint.put("port", AgentContainer.HTTP_PORT_NAME);
        endpoint.put("path", "/metrics");
        if (model.spec().security().tls()) {
            endpoint.put("scheme", "https");
            // Pods are scraped by address, which no certificate names: check the name of the cluster instead.
            endpoint.put(
                    "tlsConfig",
                    Map.of(
                            "serverName",
                            model.name() + "." + model.namespace() + ".svc",
                            "ca",
                            Map.of("secret", Map.of("name", model.tlsSecret(), "key", "ca.crt"))));
        }
        return endpoint;
    }
}
