package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.TextNode;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters of the last release are upgraded with 200 MB of results, lose a file each, and go to stage 0 and back. */
@OnKubernetes
@Order(9)
@Tag("long")
class DamagedResultsIT {
    private static final List<String> VOTERS = List.of("store-0", "store-1", "store-2");
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @Test
    void onlyTheResultsOfThoseFilesAreMissingUntilTheyAreRepaired(
            Kubernetes kubernetes, Release release, @TempDir Path directory) throws IOException {
        Faults faults = kubernetes.assumeFaults();
        kubernetes.loadWorkerImage();
        release.replaceWith(Released.last());
        String program = Files.readString(Tools.project("e2e/src/test/resources/damaged_results.py"));
        try (RingRift ring = RingRift.of(
                kubernetes, "damaged", "store", """
                {stage: 4, replicas: 3, storage: {size: 4Gi}, rollout: {soak: 0s, verify: 1s},
                 template: {spec: {containers: [{name: app, image: "%s", imagePullPolicy: IfNotPresent,
                   command: [python, -c, %s, lead], env: [{name: PROGRAM, value: %2$s}]}]}}}""".formatted(Release.image("worker"), TextNode.valueOf(program)))) {
            ring.awaitReadyWith(3);
            run(ring, "fill");
            release.upgradeFromReleased();
            ring.replaceAgents(Release.image("agent"));
            ring.awaitReadyWith(3);

            for (int voter = 0; voter < VOTERS.size(); voter++) {
                deleteFile(ring, faults, VOTERS.get(voter), 10 * (voter + 1));
            }
            List<String> before =
                    ring.pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
            ring.kubectl("delete", "pods", "--all", "--wait=false").ok();
            await("three new pods")
                    .atMost(PATIENCE)
                    .until(() -> ring.pods().stream()
                                    .filter(pod ->
                                            !before.contains(pod.getMetadata().getUid()))
                                    .count()
                            == 3);
            ring.awaitReadyWith(3);
            ring.walkTo(0);
            // The damage makes the phase Degraded, for which walkTo would wait in vain.
            ring.edit(4);
            await("stage 4")
                    .atMost(PATIENCE)
                    .until(() -> ring.status().path("stage").asInt() == 4);

            await("the damage in the status")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    ring.condition("FaultFree").path("message").asText())
                            .contains(VOTERS.stream()
                                    .map(voter -> "damaged at " + voter + ": finished-")
                                    .toList()));
            await("the leader's code")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> ring.kubectl("logs", ring.leader(), "-c", "app", "--tail=1")
                            .ok()
                            .contains("epoch " + ring.epoch()));
            int unreadable = Integer.parseInt(run(ring, "read"));
            assertThat(unreadable).as("the results of one file").isBetween(1, 30);
            String backup = directory.resolve("backup.gz").toString();
            assertThat(kubernetes
                            .plugin("backup", "-n", "damaged", "store", "-f", backup)
                            .err())
                    .contains("lacks " + unreadable + " finished items");

            System.out.println(kubernetes
                    .plugin("repair", "-n", "damaged", "store", "--yes")
                    .ok());
            assertThat(run(ring, "read")).isEqualTo("0");
            await("no fault")
                    .atMost(PATIENCE)
                    .until(() ->
                            ring.condition("FaultFree").path("status").asText().equals("True"));
            assertThat(ring.kubectl("get", "pods", "-o", "jsonpath={..reason}").ok())
                    .doesNotContain("OOMKilled");
        }
    }

    private static String run(RingRift ring, String step) {
        return ring.kubectl("exec", "store-0", "-c", "app", "--", "sh", "-c", "python -c \"$PROGRAM\" " + step)
                .ok()
                .strip();
    }

    private static void deleteFile(RingRift ring, Faults faults, String voter, int nth) {
        Pod pod = ring.pod(voter);
        String claim = ring.kubectl("get", "pod", voter, "-o", "jsonpath={..claimName}")
                .ok()
                .strip();
        String volume = ring.kubectl("get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}")
                .ok()
                .strip();
        String path = ring.kubectl("get", "pv", volume, "-o", "jsonpath={.spec.local.path}")
                .ok()
                .strip();
        faults.onNode(
                pod.getSpec().getNodeName(),
                "rm \"$(find \"$1\" -name 'finished-*.zip' | sort | sed -n \"$2p\")\"",
                path,
                Integer.toString(nth));
    }
}
