package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters of the last release are upgraded under load, keep 450 MB of results, and lose their leader and a disk. */
@OnKubernetes
@Order(9)
@Tag("long")
class FinishedWorkUpgradeIT {
    private static final String NAMESPACE = "finished";

    private static String program(String script) {
        return """
            apiVersion: v1
            kind: Pod
            metadata: {name: program}
            spec:
              restartPolicy: Never
              containers:
                - name: program
                  image: %s
                  imagePullPolicy: IfNotPresent
                  command: [python, -c, %s]
                  env:
                    - {name: RINGRIFT_URL, value: "https://store.finished.svc:8770"}
                    - {name: RINGRIFT_NODE_ID, value: program}
                    - {name: RINGRIFT_CLUSTER_AUTH_TOKEN_FILE, value: /etc/ringrift/token}
                    - {name: RINGRIFT_CA_FILE, value: /etc/ringrift/ca.crt}
                  volumeMounts: [{name: ringrift, mountPath: /etc/ringrift, readOnly: true}]
              volumes:
                - name: ringrift
                  projected:
                    sources:
                      - secret: {name: store-token-ring, items: [{key: token, path: token}]}
                      - secret: {name: store-tls, items: [{key: ca.crt, path: ca.crt}]}
            """.formatted(Release.image("worker"), TextNode.valueOf(script));
    }

    @Test
    void everyJobRunsTheSweepIsReadTwiceAndALockIsServed(Kubernetes kubernetes, Release release) throws IOException {
        Faults faults = kubernetes.assumeFaults();
        kubernetes.loadWorkerImage();
        release.replaceWith(Released.last());
        try (RingRift ring = RingRift.of(kubernetes, NAMESPACE, "store", """
                {stage: 4, replicas: 3, storage: {size: 4Gi}, rollout: {soak: 0s, verify: 1s}}""")) {
            ring.awaitReadyWith(3);
            String script = Files.readString(Tools.project("e2e/src/test/resources/finished_work.py"));
            kubernetes
                    .kubectlWith(program(script), "apply", "-n", NAMESPACE, "-f", "-")
                    .ok();
            awaitOutput(ring, "started");

            release.upgradeFromReleased();
            ring.replaceAgents(Release.image("agent"));
            ring.kubectl("wait", "--for=condition=RolledOut", "rrc/store", "--timeout=170s")
                    .ok();
            Fleet.withClient(ring, client -> client.keys().put("upgraded", true));
            awaitOutput(ring, "filled");

            Pod killed = ring.pod(ring.leader());
            String name = killed.getMetadata().getName();
            faults.kill(killed);
            Fleet.eventually("another leader").until(() -> !ring.leader().equals(name));
            faults.resume(killed);
            ring.awaitReadyWith(3);

            loseDisk(ring, name);
            Fleet.withClient(ring, client -> client.keys().put("recovered", true));
            System.out.println(awaitOutput(ring, "passed"));
            Fleet.eventually("the program's end").until(() -> phase(ring).equals("Succeeded"));
            assertThat(ring.kubectl("get", "pods", "-o", "jsonpath={..reason}").ok())
                    .doesNotContain("OOMKilled");
        }
    }

    private static void loseDisk(RingRift ring, String pod) {
        String uid = ring.pod(pod).getMetadata().getUid();
        String claim = ring.kubectl("get", "pod", pod, "-o", "jsonpath={..claimName}")
                .ok()
                .strip();
        ring.kubectl("delete", "pvc/" + claim, "pod/" + pod, "--wait=false").ok();
        Fleet.eventually("a new voter with the finished work")
                .until(() -> !ring.pod(pod).getMetadata().getUid().equals(uid)
                        && ring.agent(pod, "/status")
                                        .at("/replicated_state/finished/bytes")
                                        .asLong()
                                > 250_000_000);
    }

    private static String phase(RingRift ring) {
        return ring.kubectl("get", "pod", "program", "-o", "jsonpath={.status.phase}")
                .ok()
                .strip();
    }

    private static String awaitOutput(RingRift ring, String text) {
        await(text)
                .atMost(Duration.ofMinutes(15))
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .until(() -> phase(ring).equals("Failed")
                        || ring.kubectl("logs", "program").ok().contains(text));
        String output = ring.kubectl("logs", "program").ok();
        assertThat(output).contains(text);
        return output;
    }
}
