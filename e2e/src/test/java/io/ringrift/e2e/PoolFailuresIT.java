package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A pool at its maximum of one pod, with default timing, whose pod and node fail in several ways. */
@Tag("long")
@OnKubernetes
@Order(4)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PoolFailuresIT {
    private Faults faults;
    private Fleet fleet;

    @BeforeAll
    void apply(Kubernetes kubernetes, Release release) {
        faults = kubernetes.assumeFaults();
        String spared = release.node();
        String preferred = kubernetes.client().nodes().list().getItems().stream()
                .map(node -> node.getMetadata().getName())
                .filter(node -> !node.equals(spared))
                .toList()
                .getLast();
        fleet = new Fleet(kubernetes, "pool-failures", "storage: {size: 1Gi}", pool(spared, preferred));
        fleet.awaitRolledOut();
    }

    @AfterAll
    void remove() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @Test
    @Order(1)
    void aPodOnACrashedNodeIsReplacedElsewhereWithinFifteenSeconds() {
        fleet.submit(NewWork.of("train").id("survivor"));
        Pod victim = fleet.runnerOf("survivor");
        faults.crashNodeOf(victim);
        Instant crashed = Instant.now();
        try {
            Pod replacement = eventually("a replacement")
                    .until(() -> successorOf(victim), Optional::isPresent)
                    .orElseThrow();
            Duration took = Duration.between(
                    crashed, Instant.parse(replacement.getMetadata().getCreationTimestamp()));
            System.out.println("the replacement was created " + took.toSeconds() + " s after the crash");
            assertThat(took).isLessThan(Duration.ofSeconds(15));
            assertThat(replacement.getSpec().getNodeName())
                    .isNotEqualTo(victim.getSpec().getNodeName());
            assertThat(fleet.runnerOf("survivor").getMetadata().getName())
                    .isEqualTo(replacement.getMetadata().getName());
            assertThat(fleet.events("PodLost")).contains(victim.getMetadata().getName() + " --force");
        } finally {
            faults.bootNodeOf(victim);
        }
        fleet.release("survivor");
        eventually("the end of the lost pod")
                .until(() -> fleet.cluster.poolPods().size() == 1);
        fleet.awaitRolledOut();
    }

    @Test
    @Order(2)
    void aPartitionThatHealsReplacesThePodOnce() {
        fleet.submit(NewWork.of("train").id("cut-off"));
        Pod victim = fleet.runnerOf("cut-off");
        faults.cutOff(victim);
        Pod replacement = eventually("a replacement")
                .until(() -> successorOf(victim), Optional::isPresent)
                .orElseThrow();
        var _ = catchThrowable(() -> faults.heal(victim)); // Its kubelet may have removed it already.

        fleet.release("cut-off");
        fleet.awaitItem("cut-off", "completed");
        eventually("only the replacement").until(() -> fleet.cluster.poolPods().size() == 1);
        assertThat(fleet.cluster.poolPods().getFirst().getMetadata().getUid())
                .isEqualTo(replacement.getMetadata().getUid());
    }

    @Test
    @Order(3)
    void anItemThatGetsItsPodEvictedFailsInTheKubeletsWordsAndTheNextOneRuns() {
        fleet.submit(NewWork.of("train").id("fill").priority(90).maxAttempts(1));
        fleet.submit(NewWork.of("train").id("harmless"));
        fleet.release("harmless");

        assertThat(fleet.awaitItem("fill", "failed").path("error").asText()).contains("EmptyDir", "exceeds the limit");
        assertThat(fleet.awaitItem("harmless", "completed").path("attempt").asInt())
                .isOne();
        assertThat(fleet.events("WorkFailed")).contains("work item fill");
    }

    @Test
    @Order(4)
    void aWorkerThatItemsKeepKillingGetsANewPodInsteadOfTheKubeletsBackOff() {
        String before = fleet.cluster.poolPods().getFirst().getMetadata().getName();
        IntStream.range(0, 3)
                .forEach(i -> fleet.submit(
                        NewWork.of("train").id("crash-" + i).priority(90).maxAttempts(1)));
        fleet.submit(NewWork.of("train").id("good"));

        assertThat(fleet.runnerOf("good").getMetadata().getName()).isNotEqualTo(before);
        assertThat(fleet.awaitItem("crash-2", "failed").path("error").asText()).contains("exit code 3");
        fleet.release("good");
    }

    /** The pod keeps off the operator's node and prefers one of the others, so the scheduler would choose that again. */
    private static String pool(String spared, String preferred) {
        return """
            scaling: {workTypes: [train], max: 1},
            template: {spec: {
              affinity: {nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
                  {matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [%s]}]}]},
                preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, preference:
                  {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}}]}},
              volumes: [{name: scratch, emptyDir: {sizeLimit: 10Mi}}],
              containers: [{%s, volumeMounts: [{name: scratch, mountPath: /scratch}]}]}}""".formatted(spared, preferred, Fleet.WORKER);
    }

    /** Another pod of the pool that has been given a node. */
    private Optional<Pod> successorOf(Pod pod) {
        return fleet.cluster.poolPods().stream()
                .filter(other ->
                        !other.getMetadata().getUid().equals(pod.getMetadata().getUid()))
                .filter(other -> other.getSpec().getNodeName() != null)
                .findFirst();
    }
}
