package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.ringrift.e2e.docs.Markdown;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without any option, a new cluster refuses what it could lose, and hides what it has. */
@Tag("long")
@OnKubernetes
@Order(9)
class SafeDefaultsIT {
    /** Prints the status of a read without a token at each path. */
    private static final String STRANGER = """
            import http.client, ssl, sys
            for path in sys.argv[2:]:
                agent = http.client.HTTPSConnection(sys.argv[1], 8770, context=ssl._create_unverified_context())
                agent.request("GET", path)
                print(agent.getresponse().status)
            """;

    @Test
    @Order(1)
    void theReadmesClusterChangesItsStageAndRefusesAKey(Kubernetes kubernetes, Release release) {
        String manifest = Markdown.read(Tools.project("README.md")).blocks("sh").stream()
                .filter(block -> block.contains("kind: RingRiftCluster"))
                .map(block -> block.substring(block.indexOf("apiVersion"), block.lastIndexOf("EOF")))
                .findFirst()
                .orElseThrow();
        kubernetes.kubectl("create", "namespace", "readme").ok();
        kubernetes.kubectlWith(manifest, "apply", "-n", "readme", "-f", "-").ok();
        try (RingRift ring = new RingRift(kubernetes, "readme", "demo")) {
            ring.awaitReadyWith(5);
            Map<String, String> lives = ring.lives();
            assertThat(kubernetes.plugin("stage", "demo", "4", "-n", "readme").ok())
                    .contains("spec.storage", "spec.ephemeralState");
            ring.walkTo(4);

            Fleet.withClient(
                    ring,
                    client -> assertThatThrownBy(() -> client.keys().put("key", 1))
                            .hasMessageContainingAll("spec.storage", "spec.ephemeralState"));

            ring.walkTo(0);
            assertThat(ring.lives()).isEqualTo(lives);

            ring.walkTo(4);
            long epoch = ring.epoch();
            // Voters that can still say goodbye leave the group one by one, and no majority is lost.
            Faults faults = kubernetes.assumeFaults();
            faults.cutOff(ring.pod("demo-0"));
            faults.cutOff(ring.pod("demo-1"));
            ring.kubectl("delete", "pod", "demo-0", "demo-1", "--force").ok();
            eventually("a leader after the loss of two voters")
                    .until(() -> ring.epoch() > epoch && isTrue(ring, "Ready") && isTrue(ring, "LeaderElected"));
            eventually("a healthy row").until(() -> ring.column("ROLLOUT"), "Complete"::equals);
        }
    }

    @Test
    @Order(2)
    void aPrivateFileKeepsItsModeAndALossOfAllDisksIsLoud(Kubernetes kubernetes, Release release) {
        String spec = """
                {stage: 4, storage: {size: 4Gi}, template: {spec: {
                  volumes: [{name: key, secret: {secretName: private, defaultMode: 256}}],
                  containers: [{name: app, image: "%s", command: [sleep, infinity], securityContext: {runAsUser: 0},
                    volumeMounts: [{name: key, mountPath: /private}]}], terminationGracePeriodSeconds: 5}}}
                """.formatted(Release.image("helper"));
        try (RingRift ring = RingRift.of(kubernetes, "lost-disks", "lost", spec)) {
            ring.kubectl("create", "secret", "generic", "private", "--from-literal=key=1")
                    .ok();
            ring.awaitReadyWith(3);
            assertThat(ring.kubectl("exec", "lost-0", "-c", "app", "--", "stat", "-Lc", "%a", "/private/key")
                            .ok())
                    .isEqualToIgnoringWhitespace("400");
            Fleet.withClient(ring, client -> client.keys().put("kept", 42));
            kubernetes.loadWorkerImage();
            assertNobodyReads(kubernetes, ring);

            ring.kubectl("delete", "pvc", "--all", "--wait=false").ok();
            eventually("the deleted claims").until(() -> !isTrue(ring, "DataDurable"));
            ring.kubectl("delete", "pod", "--all").ok();
            eventually("the loss").until(() -> ring.column("ROLLOUT").equals("DataLoss") && isTrue(ring, "Ready"));

            assertThat(isTrue(ring, "Degraded")).isTrue();
            eventually("the refusal")
                    .untilAsserted(
                            () -> assertThat(read(ring, "/kv/kept").toString()).contains("acknowledge the loss"));
            ring.acknowledgeLoss();
            Fleet.withClient(
                    ring, client -> assertThat(client.keys().get("kept")).isEmpty());
        }
    }

    private static void assertNobodyReads(Kubernetes kubernetes, RingRift ring) {
        String address = ring.pod("lost-0").getStatus().getPodIP();
        eventually("refused reads").untilAsserted(() -> {
            kubernetes.kubectl("delete", "pod", "stranger", "-n", "default", "--ignore-not-found");
            kubernetes
                    .kubectlWith(stranger(address), "apply", "-n", "default", "-f", "-")
                    .ok();
            kubernetes
                    .kubectl("wait", "-n", "default", "pod/stranger", "--for=jsonpath={.status.phase}=Succeeded")
                    .ok();
            assertThat(kubernetes
                            .kubectl("logs", "-n", "default", "stranger")
                            .ok()
                            .lines())
                    .containsExactly("200", "401", "401", "401", "401");
        });
        kubernetes.kubectl("delete", "pod", "stranger", "-n", "default").ok();
    }

    private static String stranger(String address) {
        return """
                {apiVersion: v1, kind: Pod, metadata: {name: stranger}, spec: {restartPolicy: Never, containers: [
                  {name: reader, image: "%s", command: [python, -c, %s, "%s",
                   /leader, /kv/kept, /work, /work/first/output, /raft/backup]}]}}
                """.formatted(Release.image("worker"), TextNode.valueOf(STRANGER), address);
    }

    private static JsonNode read(RingRift ring, String path) {
        return ring.agent(ring.leader(), path);
    }

    private static boolean isTrue(RingRift ring, String condition) {
        return ring.condition(condition).path("status").asText().equals("True");
    }
}
