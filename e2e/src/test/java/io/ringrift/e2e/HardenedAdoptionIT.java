package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A StatefulSet as charts make it is adopted: hardened, with an exporter and a claim, and behind a NetworkPolicy. */
@OnKubernetes
@Order(4)
@Tag("long")
class HardenedAdoptionIT {
    private static final String NAMESPACE = "hardened-adoption";
    private static final List<String> PODS = List.of("web-0", "web-1", "web-2");

    /** The third restart comes after a back-off that outlasts the operator's patience with a container. */
    private static final int CRASHES = 3;

    private static final String WEB = """
            trap 'exit 0' TERM
            echo ok >/data/index.html
            httpd -f -p 8080 -h /data & wait
            """;

    private static final String EXPORTER = """
            trap 'exit 0' TERM
            until [ -e /data/broken ]; do sleep 1 & wait; done
            exit 1
            """;

    /** It outlives its program, so Kubernetes sees nothing when that dies. */
    private static final String ENTRYPOINT = """
            import pathlib, signal, subprocess, sys
            signal.signal(signal.SIGTERM, lambda *_: sys.exit())
            program = subprocess.Popen([sys.executable, "-c", sys.argv[1]])
            pathlib.Path("/data/pid").write_text(str(program.pid))
            program.wait()
            signal.pause()
            """;

    private static final String APPLICATION = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: web}
            spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 8080}]}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {selector: {app: web}, ports: [{port: 8080}]}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: web}
            spec:
              replicas: 3
              serviceName: web
              selector: {matchLabels: {app: web}}
              volumeClaimTemplates:
                - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  securityContext: {fsGroup: 10001}
                  containers:
                    - {name: web, image: "%2$s", command: [/bin/sh, -c, %4$s], %1$s,
                       lifecycle: {preStop: {exec: {command: [sleep, "5"]}}},
                       readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, timeoutSeconds: 5},
                       volumeMounts: [{name: data, mountPath: /data}]}
                    - {name: exporter, image: "%2$s", command: [/bin/sh, -c, %5$s], %1$s,
                       volumeMounts: [{name: data, mountPath: /data}]}
                    - {name: app, image: "%3$s", command: [python, -c, %6$s, %7$s], %1$s,
                       env: [{name: RINGRIFT_URL, value: "http://127.0.0.1:8770"},
                         {name: RINGRIFT_NODE_ID, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
                         {name: RINGRIFT_CLUSTER_AUTH_TOKEN,
                          valueFrom: {secretKeyRef: {name: ring-credential, key: token, optional: true}}}],
                       volumeMounts: [{name: data, mountPath: /data}]}
            """.formatted(
                    Hardened.CONTAINER,
                    Release.image("helper"),
                    Release.image("worker"),
                    TextNode.valueOf(WEB),
                    TextNode.valueOf(EXPORTER),
                    TextNode.valueOf(ENTRYPOINT),
                    TextNode.valueOf(SharedRing.LEADER));

    private RingRift ring;

    @AfterEach
    void remove() {
        if (ring != null) {
            // The finalizer needs the operator, which is uninstalled after the last test.
            ring.kubectl("delete", "statefulset/web", "rrc/ring", "--timeout=60s");
            ring.close();
        }
    }

    @Test
    void itsServiceAnswersThroughoutAndOnlyItsProgramMovesTheLeader(Kubernetes kubernetes, Release release) {
        Caller caller = startApplication(kubernetes);
        int before = caller.log().size();

        adopt();
        String leader = awaitFunctionAtLeader();
        // While the pods were being replaced, the first one with an agent may have led alone.
        var starts = new ArrayList<>(starts());
        ring.walkTo(4);
        Fleet.withClient(ring, client -> client.keys().put("kept", 42));

        inPod(leader, "web", "touch /data/broken");
        eventually("the exporter's crashes").until(() -> restartsOfExporter(leader) >= CRASHES);
        assertThat(ring.leader()).isEqualTo(leader);
        assertThat(starts()).isEqualTo(starts);

        inPod(leader, "app", "kill -9 $(read pid </data/pid; echo $pid)");
        eventually("another leader").until(() -> !List.of("null", leader).contains(String.valueOf(ring.leader())));
        String successor = awaitFunctionAtLeader();
        starts.add(successor);
        inPod(leader, "web", "rm /data/broken");
        ring.awaitReadyWith(PODS.size());
        Fleet.withClient(ring, client -> assertThat(client.keys().get("kept")).isPresent());

        ring.walkTo(0);
        assertThat(awaitFunctionAtLeader()).isEqualTo(successor);
        assertThat(starts()).containsExactlyInAnyOrderElementsOf(starts);
        List<String> calls = caller.log();
        assertThat(calls.subList(before, calls.size())).containsOnly("served");
    }

    private Caller startApplication(Kubernetes kubernetes) {
        kubernetes.loadWorkerImage();
        kubernetes.kubectl("create", "namespace", NAMESPACE).ok();
        ring = new RingRift(kubernetes, NAMESPACE, "ring");
        kubernetes.kubectlWith(APPLICATION, "apply", "-n", NAMESPACE, "-f", "-").ok();
        var caller = new Caller(ring);
        eventually("the application").until(() -> ring.behind("web").equals(PODS));
        eventually("a first answer").until(() -> caller.log().getLast().equals("served"));
        return caller;
    }

    /** These are the steps of the page on adoption. */
    private void adopt() {
        ring.kubectl("annotate", "statefulset", "web", "ringrift.io/inject=ring")
                .ok();
        ring.apply("{stage: 0, workloadRef: {kind: StatefulSet, name: web, stateVolume: data},"
                        + " rollout: {soak: 0s, verify: 1s}}")
                .ok();
        ring.kubectl("wait", "--for=condition=RolledOut", "rrc/ring", "--timeout=170s")
                .ok();
    }

    private String awaitFunctionAtLeader() {
        return eventually("the leader's function")
                .until(ring::leader, leader -> log(leader).contains("leading " + ring.epoch() + " "));
    }

    /** The pod of each start of the leader's function. */
    private List<String> starts() {
        return PODS.stream()
                .flatMap(pod -> log(pod).lines().filter("started"::equals).map(_ -> pod))
                .toList();
    }

    private String log(String pod) {
        return ring.kubectl("logs", pod, "-c", "app").out();
    }

    private int restartsOfExporter(String pod) {
        return ring.pod(pod).getStatus().getContainerStatuses().stream()
                .filter(container -> container.getName().equals("exporter"))
                .mapToInt(ContainerStatus::getRestartCount)
                .sum();
    }

    private void inPod(String pod, String container, String script) {
        ring.kubectl("exec", pod, "-c", container, "--", "sh", "-c", script).ok();
    }
}
