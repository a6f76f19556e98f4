package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A StatefulSet is adopted under a NetworkPolicy that admits only its own port, and lets only DNS out. */
@OnKubernetes
@Order(4)
class IsolatedAdoptionIT {
    private static final String NAMESPACE = "isolated-adoption";

    private static final String WEB = """
            trap 'exit 0' TERM
            echo served >/www/index.html
            httpd -f -p 8080 -h /www & wait
            """;

    /** It listens on an agent's port, so that it shows a rule that opens those ports towards any pod. */
    private static final String CALLER = """
            trap 'exit 0' TERM
            echo reached >/www/index.html
            httpd -p 8770 -h /www
            while true; do timeout 10 wget -qO- http://web:8080 2>/dev/null || echo failed; sleep 0.2; done
            """;

    private static final String APPLICATION =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: web}
            spec:
              podSelector: {matchLabels: {app: web}}
              policyTypes: [Ingress, Egress]
              ingress: [{ports: [{port: 8080}]}]
              egress: [{ports: [{port: 53, protocol: UDP}, {port: 53}]}]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {selector: {app: web}, ports: [{port: 8080}]}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: web, annotations: {ringrift.io/inject: ring}}
            spec:
              replicas: 3
              serviceName: web
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  volumes: [{name: www, emptyDir: {}}]
                  containers:
                    - {name: web, image: "%1$s", command: [/bin/sh, -c, %2$s],
                       lifecycle: {preStop: {exec: {command: [sleep, "5"]}}},
                       readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 5},
                       volumeMounts: [{name: www, mountPath: /www}]}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: caller}
            spec:
              volumes: [{name: www, emptyDir: {}}]
              containers:
                - {name: caller, image: "%1$s", command: [/bin/sh, -c, %3$s], volumeMounts: [{name: www, mountPath: /www}]}
            """.formatted(Release.image("helper"), TextNode.valueOf(WEB), TextNode.valueOf(CALLER));

    @AutoClose
    private AdoptedWeb web;

    private RingRift ring;

    @Test
    void itsServiceAnswersThroughoutAndOnlyItsOwnerIsolatesIt(Kubernetes kubernetes, Release release) {
        web = AdoptedWeb.create(kubernetes, NAMESPACE, APPLICATION);
        ring = web.ring();
        web.awaitPods();
        eventually("a first answer").until(() -> calls().getLast().equals("served"));
        int before = calls().size();

        web.adopt("{stage: 0, workloadRef: {name: web}, rollout: {soak: 0s, verify: 1s, steps: [\"100%\"]}}");
        // Stage 3 uses all three of the agents' ports.
        ring.walkTo(3);

        List<String> calls = calls();
        assertThat(calls.subList(before, calls.size())).containsOnly("served");
        assertThat(reachesCaller()).isFalse();

        ring.kubectl("delete", "networkpolicy", "web").ok();
        eventually("free egress").until(this::reachesCaller);
        eventually("no policy")
                .until(() -> ring.kubectl("get", "networkpolicies", "-o", "name")
                        .ok()
                        .isBlank());
    }

    private List<String> calls() {
        return ring.kubectl("logs", "caller").ok().lines().toList();
    }

    private boolean reachesCaller() {
        String address = ring.pod("caller").getStatus().getPodIP();
        String url = "http://" + (address.contains(":") ? "[" + address + "]" : address) + ":8770";
        return ring.kubectl("exec", "web-0", "-c", "web", "--", "timeout", "2", "wget", "-qO-", url)
                .out()
                .contains("reached");
    }
}
