package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.Map;
import java.util.Optional;

/** Asks OpenTelemetry and Datadog not to inject their tracers, which cost memory, into pods that run only our programs. */
public record TracerOptOut(Map<String, String> labels, Map<String, String> annotations) {
    private static final String DATADOG = "admission.datadoghq.com/enabled";
    private static final String OPEN_TELEMETRY = "instrumentation.opentelemetry.io/inject-java";

    public static final TracerOptOut ALL = new TracerOptOut(Map.of(DATADOG, "false"), Map.of(OPEN_TELEMETRY, "false"));

    /**
     * An older template gets the entries only when its pods are replaced anyway. An injector may answer any change of a
     * template with annotations of its own, which would restart the pods at an upgrade of the operator.
     */
    static TracerOptOut of(ClusterModel model, String templateDigest) {
        if (hasWorkload(model)) {
            return new TracerOptOut(Map.of(), Map.of());
        }
        return model.existing()
                .map(workload -> workload.getSpec().getTemplate().getMetadata())
                .filter(stored -> templateDigest.equals(stored.getAnnotations().get(Labels.TEMPLATE)))
                .map(TracerOptOut::keptIn)
                .orElse(ALL);
    }

    private static TracerOptOut keptIn(ObjectMeta stored) {
        return new TracerOptOut(
                stored.getLabels().containsKey(DATADOG) ? ALL.labels : Map.of(),
                stored.getAnnotations().containsKey(OPEN_TELEMETRY) ? ALL.annotations : Map.of());
    }

    private static boolean hasWorkload(ClusterModel model) {
        return model.spec().workloadRef() != null
                || Optional.ofNullable(model.spec().template())
                        .map(PodTemplateSpec::getSpec)
                        .filter(pod -> !pod.getContainers().isEmpty()
                                || !pod.getInitContainers().isEmpty())
                        .isPresent();
    }
}
