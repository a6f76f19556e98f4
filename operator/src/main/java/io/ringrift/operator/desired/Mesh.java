package io.ringrift.operator.desired;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * A service mesh that puts a proxy into pods, and the annotations that lead ports around it. Agents have TLS and addresses of their own, and measure how
 * fast others answer: a proxy between them can only get in the way. Meshes look at TCP alone.
 */
public enum Mesh {
    ISTIO(
            "sidecar.istio.io/status",
            "traffic.sidecar.istio.io/excludeInboundPorts",
            "traffic.sidecar.istio.io/excludeOutboundPorts"),
    LINKERD(
            "linkerd.io/proxy-version",
            "config.linkerd.io/skip-inbound-ports",
            "config.linkerd.io/skip-outbound-ports");

    private final String injected;
    private final String inbound;
    private final String outbound;

    Mesh(String injected, String inbound, String outbound) {
        this.injected = injected;
        this.inbound = inbound;
        this.outbound = outbound;
    }

    /** The mesh whose proxy a pod with these annotations has; empty if there is none, or if the proxy takes all ports. */
    public static Optional<Mesh> bypassedBy(Map<String, String> annotations) {
        return Arrays.stream(values())
                .filter(mesh -> annotations.containsKey(mesh.injected))
                .filter(mesh -> !annotations.getOrDefault(mesh.inbound, "").isBlank())
                .findFirst();
    }

    /** The annotation that lists the ports at which a pod is called without its proxy. */
    String inbound() {
        return inbound;
    }

    /** The annotation that lists the ports which a pod calls without its proxy. */
    public String outbound() {
        return outbound;
    }
}
