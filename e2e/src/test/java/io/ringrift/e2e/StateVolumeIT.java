package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An adopted cluster keeps its state on volumes that only their owner may enter. */
@OnKubernetes
@Order(4)
@Tag("long")
class StateVolumeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String SPEC =
            "{stage: %d, workloadRef: {name: app%s}, rollout: {soak: 0s, verify: 1s, steps: ['100%%']}}";

    private RingRift ring;

    @AfterEach
    void remove() {
        if (ring != null) {
            // The finalizer needs the operator, which is uninstalled after the last test.
            ring.kubectl("delete", "statefulset/app", "rrc/ring", "--timeout=60s");
            ring.close();
        }
    }

    @Test
    void theStateMovesOntoTheVolumesAndOutlivesASuspensionAndAllPods(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(kubernetes, "state-volume", "ring", SPEC.formatted(4, ""));
        deploy(kubernetes, "state-volume", 3, "runAsUser: 0");
        ring.patch("{ephemeralState: true}");
        awaitCondition("RolledOut", "True");
        putKey();
        inEachPod("echo mine > /data/file; chmod 600 /data/file; chmod 700 /data; chown -R 999:999 /data");

        ring.apply(SPEC.formatted(4, ", stateVolume: data")).ok();
        awaitCondition("DataDurable", "True");
        awaitKey();
        assertThat(ring.apply(SPEC.formatted(4, "")).exit())
                .as("the field cannot be removed")
                .isNotZero();

        ring.walkTo(2);
        inEachPod("chown -R 999:999 /data/.ringrift");
        replaceAllPods();
        ring.walkTo(4);
        awaitKey();

        replaceAllPods();
        awaitKey();
        awaitCondition("DataLoss", "False");
        assertThat(inEachPod("echo $(ls -A /data; stat -c '%a %u:%g' /data /data/file; cat /data/file)"))
                .hasSize(3)
                .containsOnly(".ringrift file 700 999:999 600 999:999 mine");
    }

    @Test
    void agentsThatCannotWriteStillElectAndTheAdviceWorks(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(kubernetes, "shared-volume", "ring", SPEC.formatted(0, ""));
        deploy(kubernetes, "shared-volume", 2, "runAsUser: 0");
        awaitCondition("RolledOut", "True");
        inEachPod("chmod 700 /shared; chown 999 /shared");

        deploy(kubernetes, "shared-volume", 2, "runAsUser: 999");
        ring.apply(SPEC.formatted(0, ", stateVolume: shared")).ok();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                ring.condition("DataDurable").path("message").asText())
                        .contains("app-0", "app-1", "use emptyDirs instead", "runAsUser to 0"));
        awaitCondition("LeaderElected", "True");

        ring.kubectl("patch", "rrc/ring", "--type=merge", "-p", "spec: {agent: {securityContext: {runAsUser: 0}}}")
                .ok();
        awaitCondition("DataDurable", "True");
        ring.awaitReadyWith(2);
        assertThat(inEachPod("stat -c '%a %u' /shared")).containsExactly("700 999", "700 999");
    }

    @Test
    void theAgentGivesUpRootWithItsOwnerAndKeepsTheState(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(kubernetes, "hardened", "ring", SPEC.formatted(4, ", stateVolume: data"));
        deploy(kubernetes, "hardened", 3, "runAsUser: 0");
        awaitCondition("RolledOut", "True");
        putKey();
        // Agents of 0.6.0 left files that only root could write.
        inEachPod("chmod -R go-w /data");

        deploy(
                kubernetes,
                "hardened",
                3,
                "runAsUser: 999, runAsNonRoot: true, fsGroup: 999, seccompProfile: {type: RuntimeDefault}");
        ring.kubectl("label", "namespace", "hardened", "--overwrite", "pod-security.kubernetes.io/enforce=restricted")
                .ok();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(ring.pods())
                        .filteredOn(Readiness::isPodReady)
                        .extracting(pod -> pod.getSpec()
                                .getInitContainers()
                                .getFirst()
                                .getSecurityContext()
                                .getRunAsUser())
                        .containsExactly(999L, 999L, 999L));

        replaceAllPods();
        awaitKey();
        awaitCondition("DataDurable", "True");
    }

    private static void deploy(Kubernetes kubernetes, String namespace, int replicas, String security) {
        kubernetes
                .kubectlWith(workload(replicas, security), "apply", "-n", namespace, "-f", "-")
                .ok();
    }

    private void replaceAllPods() {
        ring.kubectl("delete", "pods", "-l", "app=app").ok();
        await().atMost(PATIENCE)
                .until(() -> ring.pods().stream().filter(Readiness::isPodReady).count() == 3);
        ring.awaitReadyWith(3);
    }

    private List<String> inEachPod(String script) {
        return ring.pods().stream()
                .map(pod -> ring.kubectl("exec", pod.getMetadata().getName(), "-c", "main", "--", "sh", "-ec", script)
                        .ok()
                        .strip())
                .toList();
    }

    private void awaitCondition(String type, String status) {
        await(type)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> ring.condition(type),
                        found -> found.path("status").asText().equals(status));
    }

    private void putKey() {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            try (var worker = ring.worker("app-0")) {
                return worker.client().keys().put("kept", "value") > 0;
            }
        });
    }

    private void awaitKey() {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            try (var worker = ring.worker("app-0")) {
                var keys = worker.client().keys();
                assertThat(keys.get("kept").orElseThrow().value().asText()).isEqualTo("value");
                assertThat(keys.put("written", "again")).isPositive();
            }
        });
    }

    private static String workload(int replicas, String security) {
        String restrictions = security.contains("runAsNonRoot")
                ? "{allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}"
                : "{}";
        return """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: shared}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: app, annotations: {ringrift.io/inject: ring}}
            spec:
              replicas: %d
              serviceName: app
              selector: {matchLabels: {app: app}}
              template:
                metadata: {labels: {app: app}}
                spec:
                  securityContext: {%s}
                  containers:
                    - name: main
                      image: "%s"
                      command: [/bin/sh, -c, "trap 'exit 0' TERM; sleep 3600 & wait"]
                      securityContext: %s
                      volumeMounts: [{name: data, mountPath: /data}, {name: shared, mountPath: /shared}]
                  volumes: [{name: shared, persistentVolumeClaim: {claimName: shared}}]
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}
            """.formatted(replicas, security, Release.image("helper"), restrictions);
    }
}
