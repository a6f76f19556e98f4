package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quotas, mistaken backup settings, and pods as Velero's file-system backup restores them. */
@OnKubernetes
@Order(5)
@Tag("long")
class PlatformToolsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CLAIM = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: backups},"
            + " spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}}";
    private static final List<RingRift> rings = new ArrayList<>();

    @AfterAll
    static void remove() {
        rings.forEach(RingRift::close);
    }

    @Test
    void backupSettingsAreJudgedLongBeforeTheSchedule(Kubernetes kubernetes, Release release) {
        String spec = "{stage: 4, replicas: 1, backup: {schedule: '0 3 1 1 *', claimName: %s}}";
        RingRift ring = RingRift.of(kubernetes, "backup-settings", "demo", spec.formatted("typo"));
        rings.add(ring);
        kubernetes
                .kubectlWith(CLAIM, "apply", "-n", "backup-settings", "-f", "-")
                .ok();
        awaitBackedUp(ring, "ClaimMissing", "typo");

        ring.apply(spec.formatted("backups")).ok();
        awaitBackedUp(ring, "Succeeded", "The last backup ended");

        ring.kubectl("create", "quota", "team", "--hard=limits.cpu=8").ok();
        awaitBackedUp(ring, "PodRefused", "spec.agent.resources.limits.cpu");
        ring.kubectl("delete", "quota", "team").ok();
        awaitBackedUp(ring, "Succeeded", "The last backup ended");

        ring.kubectl(
                        "apply",
                        "--dry-run=server",
                        "-f",
                        Tools.project("samples/network/egress.yaml").toString())
                .ok();
    }

    private static void awaitBackedUp(RingRift ring, String reason, String words) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(ring.condition("BackedUp").path("reason").asText()).isEqualTo(reason);
            assertThat(ring.condition("BackedUp").path("message").asText()).contains(words);
        });
    }

    @Test
    void restoredPodsAreReplacedOnlyAfterTheirVolumesAreFilled(Kubernetes kubernetes, Release release) {
        String spec = "{stage: 0, replicas: 1}";
        RingRift original = RingRift.of(kubernetes, "velero-old", "demo", spec);
        rings.add(original);
        original.awaitReadyWith(1);
        kubernetes.kubectl("create", "namespace", "velero-new").ok();
        Pod restored =
                kubernetes.client().resource(asRestored(original.pod("demo-0"))).create();

        RingRift copy = RingRift.in(kubernetes, "velero-new", "demo", spec);
        rings.add(copy);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                copy.condition("PodsUpdated").path("message").asText())
                        .contains("Velero is still filling the volumes of demo-0"));
        // The container ends only through this file, so the command fails if the pod has been replaced.
        await().atMost(TIMEOUT)
                .untilAsserted(() -> copy.kubectl("exec", "demo-0", "-c", "restore-wait", "--", "touch", "/tmp/done")
                        .ok());

        copy.awaitReadyWith(1);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(copy.pod("demo-0").getMetadata().getUid())
                        .isNotEqualTo(restored.getMetadata().getUid()));
    }

    private static Pod asRestored(Pod pod) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("velero-new")
                .withName(pod.getMetadata().getName())
                .withLabels(pod.getMetadata().getLabels())
                .withAnnotations(pod.getMetadata().getAnnotations())
                .endMetadata()
                .withNewSpecLike(pod.getSpec())
                .withNodeName(null)
                .addToInitContainers(
                        0,
                        new ContainerBuilder()
                                .withName("restore-wait")
                                .withImage(Release.image("helper"))
                                .withCommand("sh", "-c", "until [ -e /tmp/done ]; do sleep 0.2; done")
                                .build())
                .endSpec()
                .build();
    }
}
