package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.e2e.docs.Markdown;
import io.ringrift.e2e.docs.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the manual and of the condition DataLoss bring scheduled backups back. */
@OnKubernetes
@Order(5)
@Tag("long")
class RestoreAdviceIT {
    private static final String NAMESPACE = "restore-advice";
    private static final String READER = "samples/backups/reader.yaml";
    private static final String CLAIM = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: demo-backups},"
            + " spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}}";

    @TempDir
    Path scratch;

    private static Kubernetes kubernetes;
    private static RingRift ring;

    /** Leaves an older backup with the value 1, and a newer one with 2. */
    @BeforeAll
    static void takeTwoBackups(Kubernetes given, Release release) {
        kubernetes = given;
        ring = RingRift.of(
                kubernetes,
                NAMESPACE,
                "demo",
                "{stage: 4, replicas: 1, storage: {size: 256Mi}, rollout: {verify: 0s},"
                        + " backup: {schedule: '0 3 1 1 *', claimName: demo-backups}}");
        kubernetes.kubectlWith(CLAIM, "apply", "-n", NAMESPACE, "-f", "-").ok();
        ring.kubectl("wait", "--for=condition=BackedUp", "rrc/demo", "--timeout=170s")
                .ok();
        for (int value : List.of(1, 2)) {
            Fleet.withClient(ring, client -> client.keys().put("kept", value));
            ring.kubectl("create", "job", "backup-" + value, "--from=cronjob/demo-backup")
                    .ok();
            ring.kubectl("wait", "--for=condition=Complete", "job/backup-" + value, "--timeout=2m")
                    .ok();
        }
    }

    @AfterAll
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Order(1)
    void theManualRestoresAChosenBackup() throws IOException, InterruptedException {
        Files.createDirectories(scratch.resolve(READER).getParent());
        Files.writeString(
                scratch.resolve(READER),
                Files.readString(Tools.project(READER)).replaceFirst("image: .*", "image: " + Release.image("helper")));
        List<String> blocks = Markdown.read(Tools.project("docs/operate/backups.md")).blocks("sh").stream()
                .filter(block -> block.contains("backup-reader"))
                .toList();

        List<String> backups = run(blocks.getFirst())
                .lines()
                .filter(line -> line.endsWith(".gz"))
                .toList();
        assertThat(backups).hasSize(2);
        run("BACKUP=" + backups.getFirst() + "\n" + blocks.getLast());

        awaitValue(1);
    }

    @Test
    @Order(2)
    void theFirstCommandAfterTheLossOfAllDisksRestoresTheNewestBackup() throws IOException, InterruptedException {
        ring.kubectl("delete", "pvc,pods", "-l", "ringrift.io/cluster=demo", "--wait=false")
                .ok();
        String message = eventually("the loss")
                .until(() -> ring.condition("DataLoss").path("message").asText(), text -> text.contains("kubectl"));
        eventually("the refusal")
                .untilAsserted(() ->
                        assertThat(ring.agent("demo-0", "/kv/kept").toString()).contains("NOT_READY", "was lost"));
        assertThat(message).contains(ring.status().at("/backup/lastSuccess").asText());

        run(message.replaceFirst(".*?(kubectl [^`]*).*", "$1\n"));

        awaitValue(2);
        ring.acknowledgeLoss();
    }

    private String run(String commands) throws IOException, InterruptedException {
        Path kubeconfig = scratch.resolve("kubeconfig");
        Files.writeString(
                kubeconfig, kubernetes.kubectl("config", "view", "--flatten").ok());
        String preparation =
                "cd '%s'\nkubectl config set-context --current --namespace=%s\n".formatted(scratch, NAMESPACE);
        return Tutorial.run(preparation + commands, kubeconfig, scratch);
    }

    private static void awaitValue(int value) {
        Fleet.withClient(
                ring,
                client -> assertThat(
                                client.keys().get("kept").orElseThrow().value().asInt())
                        .isEqualTo(value));
    }
}
