package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the mounted configuration that makes no sense, made by hand while no operator is there to undo it. */
@Tag("long")
@OnKubernetes
@Order(5)
class BadConfigurationIT {

    private static RingRift cluster;

    @BeforeAll
    static void apply(Kubernetes kubernetes, Release release) {
        cluster = RingRift.of(kubernetes, "config", "calm", "{stage: 0, replicas: 1}");
        cluster.awaitReadyWith(1);
    }

    @AfterAll
    static void remove(Release release) {
        cluster.close();
    }

    /** Everybody's first half hour: the resource says what the kubelet says, and one correction reaches all pods. */
    @Test
    void aFirstManifestWithATypingErrorIsMendedByItsCorrection() {
        RingRift first = cluster.beside("first", "{stage: 0, agent: {image: none.invalid/none:1}}");
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(
                                first.condition("Ready").path("message").asText())
                        .contains("first-0, first-1, first-2: image none.invalid/none:1 of container ringrift-agent"));

        first.apply("{stage: 0}").ok();
        first.awaitReadyWith(3);
        assertThat(first.condition("Degraded").path("status").asText()).isEqualTo("False");
    }

    /** The workload is ready for a moment with each start, and a pod on other ports finds nobody until the others follow. */
    @Test
    void aPortThatTheWorkloadNeedsIsGivenUp() {
        String spec = "{stage: 0, template: {spec: {containers: [{name: w, image: '" + Release.image("helper")
                + "', command: [sh, -c, 'sleep 8; exec httpd -f -p 8770']}]}}";
        RingRift taken = cluster.beside("taken", spec + "}");
        awaitMessage(taken, "container w terminated with exit code 1");

        await().atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .untilAsserted(
                        () -> taken.apply(spec + ", ports: {http: 8000}}").ok());
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(taken.pods())
                        .hasSize(3)
                        .allMatch(pod -> pod.getSpec()
                                        .getInitContainers()
                                        .getFirst()
                                        .getPorts()
                                        .getFirst()
                                        .getContainerPort()
                                == 8000));
        taken.awaitReadyWith(3);
    }

    /** As on a cloud whose driver for volumes is not installed: the scheduler waits for the volume, and says nothing. */
    @Test
    void aProvisionerThatIsNotInstalledIsNamed(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("class.yaml"), """
                        {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: ringrift-without-driver},
                         provisioner: example.com/none, volumeBindingMode: WaitForFirstConsumer}""").toString();
        cluster.kubectl("apply", "-f", file).ok();
        try {
            RingRift waiting = cluster.beside(
                    "waiting",
                    "{stage: 0, replicas: 1, storage: {size: 10Mi, storageClassName: ringrift-without-driver}}");
            awaitMessage(waiting, "'example.com/none'");

            waiting.apply("{stage: 0, replicas: 1, storage: {size: 10Mi}}").ok();
            waiting.awaitReadyWith(1);
        } finally {
            cluster.kubectl("delete", "-f", file);
        }
    }

    /** Nobody says it of the pod: the scheduler knows only that a claim is unbound, and of a pod that is not its own nothing. */
    @Test
    void aStorageClassAndASchedulerThatDoNotExistAreNamedAndTheClassIsCorrected() {
        RingRift disk =
                cluster.beside("disk", "{stage: 0, replicas: 1, storage: {size: 10Mi, storageClassName: standrad}}");
        RingRift placed = cluster.beside(
                "placed",
                "{stage: 0, replicas: 1, template: {spec: {schedulerName: nobody, containers: [{name: a, image: b}]}}}");
        awaitMessage(
                disk, "claim ringrift-data-disk-0 gets no volume: storageclass.storage.k8s.io \"standrad\" not found");
        awaitMessage(placed, "its spec.schedulerName is nobody");

        disk.apply("{stage: 0, replicas: 1, storage: {size: 10Mi}}").ok();
        disk.awaitReadyWith(1);
    }

    private static void awaitMessage(RingRift of, String words) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(
                                of.condition("Degraded").path("message").asText())
                        .contains(words));
    }

    @Test
    void isRefusedWholeAndSeenByEverybody(Release release) {
        var lives = cluster.lives();
        var before = cluster.agent("calm-0", "/status").path("config");
        long next = before.path("generation").asLong() + 1;
        String good = cluster.runtime().getData().get("RINGRIFT_HTTP_POLL_INTERVAL");

        release.pause();
        try {
            cluster.kubectl("patch", "configmap", "calm-runtime", "--type=merge", "-p", """
                            {"data": {"RINGRIFT_HTTP_POLL_INTERVAL": "often", "RINGRIFT_MEMBERSHIP_MODE": "rumour",
                                      "RINGRIFT_CONFIG_GENERATION": "%d"}}""".formatted(next))
                    .ok();
            // The kubelet renews a pod's files at once when the pod changes, and within minutes when it does not.
            cluster.kubectl("annotate", "pod", "calm-0", "example.com/touched=now")
                    .ok();

            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                var config = cluster.agent("calm-0", "/status").path("config");
                assertThat(config.path("generation")).isEqualTo(before.path("generation"));
                assertThat(config.at("/refused/generation").asLong()).isEqualTo(next);
                assertThat(config.at("/refused/problems").toString())
                        .contains("RINGRIFT_HTTP_POLL_INTERVAL", "often", "RINGRIFT_MEMBERSHIP_MODE", "rumour");
            });
            assertThat(cluster.agent("calm-0", "/status")
                            .at("/swim_raft/membership_mode")
                            .asText())
                    .isEqualTo("http");
        } finally {
            release.resume();
        }

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(
                                cluster.kubectl("describe", "rrc", "calm").ok())
                        .contains("ConfigurationRefused", "RINGRIFT_HTTP_POLL_INTERVAL"));
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertThat(cluster.runtime().getData()).containsEntry("RINGRIFT_HTTP_POLL_INTERVAL", good);
            assertThat(cluster.agent("calm-0", "/status").at("/config/refused").isNull())
                    .isTrue();
        });
        assertThat(cluster.lives()).isEqualTo(lives);
    }
}
