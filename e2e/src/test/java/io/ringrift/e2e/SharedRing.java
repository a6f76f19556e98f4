package io.ringrift.e2e;

import com.fasterxml.jackson.databind.node.TextNode;

/**
 * Five pods that the classes with the orders 0 to 3 use in turn, because starting pods is slow. Each pod has the README's
 * leader and a web server. The cluster begins at stage 0, and a class may leave it at any stage.
 */
record SharedRing(RingRift ring) implements AutoCloseable {
    static final String NAMESPACE = "shared";
    static final int PODS = 5;

    /** The README's program, with a clock and a shorter sleep. */
    private static final String LEADER = """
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
            echo ok >/dev/shm/index.html
            httpd -f -p 8080 -h /dev/shm & wait
            """;

    static SharedRing start(Kubernetes kubernetes) {
        kubernetes.loadWorkerImage();
        String spec = """
                {stage: 0, replicas: %d, ephemeralState: true, rollout: {soak: 0s, verify: 1s},
                 template: {metadata: {labels: {app: web}}, spec: {containers: [
                   {name: web, image: "%s", command: [/bin/sh, -c, %s], ports: [{containerPort: 8080}],
                    resources: {requests: {cpu: 50m}}, lifecycle: {preStop: {exec: {command: [sleep, "5"]}}},
                    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5}},
                   {name: app, image: "%s", command: [python, -c, %s]}]}}}""".formatted(
                        PODS,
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
