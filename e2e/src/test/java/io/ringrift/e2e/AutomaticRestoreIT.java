package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three voters lose all pods and volumes, and get their data back from a scheduled backup. */
@OnKubernetes
@Order(5)
class AutomaticRestoreIT {
    private static final String NAMESPACE = "restore";
    private static final String SPEC = "{stage: 4, replicas: 3, storage: {size: 256Mi}, rollout: {verify: 0s},"
            + " backup: {schedule: '* * * * *', keep: 2, claimName: backups, restore: IfEmpty}}";
    private static final String CLAIM = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},"
            + " spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}}";
    private static final List<String> PODS = List.of("kept-0", "kept-1", "kept-2");
    private static final String MEMBERS = "ringrift.io/cluster=kept";

    private static RingRift ring;

    @AfterAll
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Order(1)
    void theDataComesBackAfterAllPodsAndVolumesAreDeleted(Kubernetes kubernetes, Release release) {
        ring = RingRift.of(kubernetes, NAMESPACE, "kept", SPEC);
        kubernetes.kubectlWith(CLAIM, "apply", "-n", NAMESPACE, "-f", "-").ok();
        awaitRestore("started empty");
        patiently("a write through each pod").untilAsserted(() -> PODS.forEach(AutomaticRestoreIT::writeThrough));
        awaitNextBackup(kubernetes);

        ring.kubectl("delete", "pvc", "-l", MEMBERS, "--wait=false").ok();
        ring.kubectl("delete", "pods", "-l", MEMBERS, "--wait=false").ok();

        awaitRestore("Restored kept/");
        patiently("the keys at each pod").untilAsserted(() -> PODS.forEach(AutomaticRestoreIT::readThrough));
        patiently("DataLoss names the backup")
                .untilAsserted(() -> assertThat(
                                ring.condition("DataLoss").path("message").asText())
                        .contains("Restored kept/")
                        .doesNotContain("Restore a backup"));
        ring.acknowledgeLoss();
    }

    @Tag("long")
    @Test
    @Order(2)
    void backupsRestoresRotationsAndTokensWorkThroughASuspension(Kubernetes kubernetes) {
        ring.kubectl("delete", "rrc", "kept", "--cascade=foreground").ok();
        ring.kubectl("delete", "pvc", "-l", MEMBERS).ok();
        // Without volumes the operator sees the loss while Raft is off.
        ring.apply(SPEC.replace("storage: {size: 256Mi}", "ephemeralState: true"))
                .ok();
        awaitRestore("Restored kept/");

        ring.walkTo(0);
        patiently("backups that wait")
                .untilAsserted(() -> assertThat(
                                ring.condition("BackedUp").path("message").asText())
                        .contains("QueueSuspended"));
        String token = kubernetes
                .plugin("token", "create", "kept", "ci", "--role=submit", "-n", NAMESPACE)
                .ok()
                .strip();
        ring.kubectl("patch", "secret", "kept-credential", "-p", "stringData: {token: " + "new".repeat(16) + "}")
                .ok();
        ring.kubectl("annotate", "rrc", "kept", "ringrift.io/revoke-old-tokens=now")
                .ok();
        patiently("the end of the rotation")
                .until(() -> ring.condition("CredentialCurrent")
                        .path("status")
                        .asText()
                        .equals("True"));
        String restored = ring.status().at("/backup/lastRestore").asText();
        ring.kubectl("delete", "pods", "-l", MEMBERS, "--wait=false").ok();
        patiently("the loss, at stage 0")
                .until(() -> ring.status().at("/replicatedState/heldSince").isMissingNode());

        ring.walkTo(4);
        patiently("another restore")
                .until(() -> !ring.status().at("/backup/lastRestore").asText().equals(restored));
        patiently("the keys at each pod").untilAsserted(() -> PODS.forEach(AutomaticRestoreIT::readThrough));
        try (var submitter = ring.worker("kept-0", token)) {
            assertThat(submitter.client().work().submit(NewWork.of("later")).status())
                    .isEqualTo("pending");
        }
    }

    private static void awaitRestore(String result) {
        patiently("a restore that says: " + result)
                .untilAsserted(() -> assertThat(
                                ring.status().at("/backup/lastRestoreResult").asText())
                        .contains(result));
        ring.awaitReadyWith(PODS.size());
    }

    /** A backup that has already begun may lack the last write. */
    private static void awaitNextBackup(Kubernetes kubernetes) {
        Set<String> earlier = backupPods(kubernetes).stream()
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        patiently("a scheduled backup")
                .until(() -> backupPods(kubernetes).stream()
                        .filter(pod -> !earlier.contains(pod.getMetadata().getUid()))
                        .anyMatch(pod -> "Succeeded".equals(pod.getStatus().getPhase())));
    }

    private static List<Pod> backupPods(Kubernetes kubernetes) {
        return kubernetes
                .client()
                .pods()
                .inNamespace(NAMESPACE)
                .withLabel("ringrift.io/backups-of", "kept")
                .list()
                .getItems();
    }

    private static void writeThrough(String pod) {
        try (var worker = ring.worker(pod)) {
            worker.client().keys().put(pod, "written");
        }
    }

    private static void readThrough(String pod) {
        try (var worker = ring.worker(pod)) {
            PODS.forEach(key -> assertThat(worker.client().keys().get(key)).isPresent());
        }
    }

    private static ConditionFactory patiently(String what) {
        return await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions();
    }
}
