package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;

import java.util.List;

/** The StatefulSet {@code web} behind a Service of that name, and the resource {@code ring} that adopts it. */
record AdoptedWeb(RingRift ring) implements AutoCloseable {
    static final List<String> PODS = List.of("web-0", "web-1", "web-2");

    /** Applies the manifests in a new namespace, and does not wait. */
    static AdoptedWeb create(Kubernetes kubernetes, String namespace, String manifests) {
        kubernetes.kubectl("create", "namespace", namespace).ok();
        kubernetes.kubectlWith(manifests, "apply", "-n", namespace, "-f", "-").ok();
        return new AdoptedWeb(new RingRift(kubernetes, namespace, "ring"));
    }

    void awaitPods() {
        eventually("the application").until(() -> ring.behind("web").equals(PODS));
    }

    void adopt(String spec) {
        ring.apply(spec).ok();
        ring.kubectl("wait", "--for=condition=RolledOut", "rrc/ring", "--timeout=170s")
                .ok();
    }

    /** The finalizer needs the operator, which is uninstalled after the last test. */
    @Override
    public void close() {
        ring.kubectl("delete", "statefulset/web", "rrc/ring", "--timeout=60s");
        ring.close();
    }
}
