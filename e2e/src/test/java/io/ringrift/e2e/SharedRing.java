package io.ringrift.e2e;

import com.fasterxml.jackson.databind.node.TextNode;

/**
 * Five pods that the classes with the orders 0 to 3 use in turn, because starting pods is slow. Each pod is
 * hardened, and has the README's leader and a web server with a claim of its own. The cluster begins at stage 0, and a class may leave it at any stage.
 */
record SharedRing(RingRift ring) implements AutoCloseable {
    static final String NAMESPACE = "shared";
    static final int PODS = 5;

    /** The README's program, with a clock and a shorter sleep. */
    static final String LEADER = """
            import time
            import ringrift

            def start(cluster):
                print("started", flush=True)
                while True:
                    print("leading", cluster.epoch, time.monotonic(), flush=True)
                    cluster.sleep(0.1)

            ringrift.Client().lead(start)
            """;

    /** Asks its agent as the first and as the last thing that it does, and writes the answers to its termination log. */
    private static final String WEB = """
            ask() { wget -qO- $RINGRIFT_URL/status >/dev/null && echo answered || echo silent; }
            first=$(ask)
            trap 'echo "first $first, last $(ask), credential ${#RINGRIFT_CLUSTER_AUTH_TOKEN}" >/dev/termination-log; exit 0' TERM
            echo ok >/data/index.html
            httpd -f -p 8080 -h /data & wait
            """;

    static SharedRing start(Kubernetes kubernetes) {
        kubernetes.loadWorkerImage();
        String spec = """
                {stage: 0, replicas: %1$d, storage: {size: 256Mi}, rollout: {soak: 0s, verify: 1s},
                 volumeClaimTemplates: [{metadata: {name: data},
                   spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}}],
                 template: {metadata: {labels: {app: web}}, spec: {containers: [
                   {name: web, image: "%3$s", command: [/bin/sh, -c, %4$s], ports: [{containerPort: 8080}], %2$s,
                    resources: {requests: {cpu: 50m}}, lifecycle: {preStop: {exec: {command: [sleep, "5"]}}},
                    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5},
                    volumeMounts: [{name: data, mountPath: /data}]},
                   {name: app, image: "%5$s", command: [python, -c, %6$s], %2$s}]}}}""".formatted(
                        PODS,
                        Hardened.CONTAINER,
                        Release.image("helper"),
                        TextNode.valueOf(WEB),
                        Release.image("worker"),
                        TextNode.valueOf(LEADER));
        return new SharedRing(RingRift.of(kubernetes, NAMESPACE, "ring", spec));
    }

    /** Waits for all pods, and takes them to that stage without a soak. */
    RingRift at(int stage) {
        ring.patch("{rollout: {soak: 0s, verify: 1s}}");
        ring.awaitReadyWith(PODS);
        ring.walkTo(stage);
        return ring;
    }

    @Override
    public void close() {
        ring.close();
    }
}
