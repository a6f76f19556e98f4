package io.ringrift.operator.status;

import io.ringrift.operator.model.Mesh;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.Optional;

/** Says what callers inside a service mesh have to set: their proxies speak the mesh's TLS to the agents' port, where no proxy answers. */
final class MeshCondition {
    static final String TYPE = "MeshBypassed";

    private static final String LEAVE_AMBIENT = "To take these pods out of the mesh, add istio.io/dataplane-mode: none"
            + " to spec.commonMetadata.labels, or with workloadRef to the labels of the StatefulSet's template.";

    private MeshCondition() {}

    /** Outside a mesh there is no such condition. */
    static void put(Conditions conditions, ClusterObservation seen, int httpPort) {
        if (isAmbient(seen)) {
            conditions.put(
                    TYPE,
                    false,
                    "AmbientMode",
                    "Istio's ambient mode carries the agents' TCP traffic, so a NetworkPolicy does not keep other pods"
                            + " of the mesh from Raft's port; only spec.security.tls does. " + LEAVE_AMBIENT);
            return;
        }
        setting(seen, httpPort)
                .ifPresent(setting -> conditions.put(
                        TYPE,
                        true,
                        "PortsExcluded",
                        "The agents' ports bypass the mesh's proxy. On other pods of the mesh that call agents, "
                                + setting + "."));
    }

    /** What may help if agents do not answer the operator, as a sentence. */
    static Optional<String> adviceForOperator(ClusterObservation seen, int httpPort) {
        if (isAmbient(seen)) {
            return Optional.of(
                    "In Istio's ambient mode, a strict PeerAuthentication refuses an operator outside the mesh. "
                            + LEAVE_AMBIENT);
        }
        return setting(seen, httpPort)
                .map(setting ->
                        "If the operator's pod is in the mesh too, " + setting + " in the chart's podAnnotations.");
    }

    private static boolean isAmbient(ClusterObservation seen) {
        return seen.pods().values().stream()
                .flatMap(pod -> pod.proxy().stream())
                .anyMatch(Mesh.Proxy::ambient);
    }

    private static Optional<String> setting(ClusterObservation seen, int httpPort) {
        return seen.pods().values().stream()
                .flatMap(pod -> pod.proxy().stream())
                .filter(proxy -> proxy.isBypassedAt(httpPort))
                .map(Mesh.Proxy::mesh)
                .min(Mesh::compareTo)
                .map(mesh -> "add " + httpPort + " to the annotation " + mesh.outbound());
    }
}
