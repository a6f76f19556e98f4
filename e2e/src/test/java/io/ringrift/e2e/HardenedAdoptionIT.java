package io.ringrift.e2e;

import static io.ringrift.e2e.AdoptedWeb.PODS;
import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A StatefulSet as charts make it is adopted: hardened, with an exporter and a claim, and behind a NetworkPolicy. */
@OnKubernetes
@Order(4)
@Tag("long")
class HardenedAdoptionIT {
    private static final String NAMESPACE = "hardened-adoption";

    /** The third restart comes after a back-off that outlasts the operator's patience with a container. */
    private static final int CRASHES = 3;

    private static final String WEB = """
            trap 'exit 0' TERM
            echo ok >/data/index.html
            httpd -f -p 8080 -h /data & wait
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
                    TextNode.valueOf(FailingContainers.EXPORTER),
                    TextNode.valueOf(FailingContainers.ENTRYPOINT),
                    TextNode.valueOf(SharedRing.LEADER));

    @AutoClose
    private AdoptedWeb web;

    private RingRift ring;
    private FailingContainers containers;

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

        containers.breakExporter(leader);
        eventually("the exporter's crashes").until(() -> containers.restartsOfExporter(leader) >= CRASHES);
        assertThat(ring.leader()).isEqualTo(leader);
        assertThat(starts()).isEqualTo(starts);

        containers.killProgram(leader);
        eventually("another leader").until(() -> !List.of("null", leader).contains(String.valueOf(ring.leader())));
        String successor = awaitFunctionAtLeader();
        starts.add(successor);
        containers.repairExporter(leader);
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
        web = AdoptedWeb.create(kubernetes, NAMESPACE, APPLICATION);
        ring = web.ring();
        containers = new FailingContainers(ring);
        var caller = new Caller(ring);
        web.awaitPods();
        eventually("a first answer").until(() -> caller.log().getLast().equals("served"));
        return caller;
    }

    /** These are the steps of the page on adoption. */
    private void adopt() {
        ring.kubectl("annotate", "statefulset", "web", "ringrift.io/inject=ring")
                .ok();
        web.adopt("{stage: 0, workloadRef: {kind: StatefulSet, name: web, stateVolume: data},"
                + " rollout: {soak: 0s, verify: 1s}}");
    }

    private String awaitFunctionAtLeader() {
        return eventually("the leader's function")
                .until(ring::leader, leader -> containers.leads(leader, "app", ring.epoch()));
    }

    private List<String> starts() {
        return containers.starts(PODS, "app");
    }
}
