package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * A rollback with a typo and a wrong image. Our StatefulSet and an adopted one take each step together. A job keeps one
 * of our pods, and a state that is still in emptyDirs keeps all adopted ones.
 */
@Tag("long")
@OnKubernetes
@Order(4)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WayBackIT {
    private static final String NAMESPACE = "way-back";
    private static final String COMMON = "stage: 4, rollout: {verify: 1s}, agent: {resources: {requests: {cpu: 50m}}}";
    private static final String WRONG = "none.invalid/none:1";
    /** Another name of the same image, which the nodes have. */
    private static final String REPAIRED = "docker.io/" + Release.image("agent");

    private static final String THEIRS = """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: theirs, annotations: {ringrift.io/inject: theirs}}
            spec:
              replicas: 3
              serviceName: theirs
              volumeClaimTemplates:
                - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
              selector: {matchLabels: {app: theirs}}
              template:
                metadata: {labels: {app: theirs}}
                spec:
                  terminationGracePeriodSeconds: 10
                  containers:
                    - {%s, env: [{name: RINGRIFT_URL, value: "http://127.0.0.1:8770"},
                       {name: RINGRIFT_CLUSTER_AUTH_TOKEN, valueFrom: {secretKeyRef: {name: theirs-credential, key: token, optional: true}}}]}
            """.formatted(Fleet.WORKER);

    private final Map<String, RingRift> clusters = new LinkedHashMap<>();
    private Kubernetes kubernetes;
    private RingRift ours;
    private RingRift adopted;

    @BeforeAll
    void apply(Kubernetes given, Release installed) {
        kubernetes = given;
        ours = RingRift.of(
                kubernetes,
                NAMESPACE,
                "ours",
                "{" + COMMON + ", storage: {size: 1Gi}, work: {holdDrains: true, finishWithin: 12h},"
                        + " template: {spec: {containers: [{"
                        + Fleet.WORKER + "}]}}}");
        kubernetes.kubectlWith(THEIRS, "apply", "-n", NAMESPACE, "-f", "-").ok();
        adopted = ours.beside("theirs", "{" + COMMON + ", ephemeralState: true, workloadRef: {name: theirs}}");
        clusters.putAll(Map.of("ours", ours, "theirs", adopted));
        awaitRolledOut();
    }

    @AfterAll
    void remove() {
        ours.close();
        // The finalizer needs the operator, which a later test uninstalls.
        ours.kubectl("delete", "rrc", "theirs", "--ignore-not-found", "--timeout=90s");
    }

    @Test
    @Order(1)
    void nothingIsLostOnTheWayDownAndUp() {
        clusters.values()
                .forEach(cluster -> Fleet.withClient(cluster, client -> {
                    client.keys().put("kept", 42);
                    client.work()
                            .submit(NewWork.of("train").id("job").maxAttempts(1).heartbeat(Duration.ofSeconds(60)));
                }));
        awaitBoth(
                "a running job",
                cluster -> assertThat(job(cluster).path("status").asText()).isEqualTo("running"));
        String busy = job(ours).path("claimed_by").asText();
        List<String> before = keptUids(busy);

        patchBoth("{agent: {resources: {limits: {memory: 512m}}}}");
        awaitMessage("SpecAccepted", "512m");
        eventually("the hold").until(() -> !ours.mayEvict(busy));
        assertThat(stage("theirs", 0, "--dry-run").ok()).contains("its owner", "512m");
        clusters.keySet()
                .forEach(name -> stage(name, 0, "--wait", "--timeout=60s").ok());
        assertThat(stage("ours", 1).err()).contains("512m");

        // With a volume on its way, the pods must stay until the state can move there.
        adopted.patch("{workloadRef: {stateVolume: data}}");
        patchBoth("{stage: 0, agent: {image: '" + WRONG + "', resources: {limits: null}}}");
        awaitMessage("Degraded", "image " + WRONG);
        patchBoth("{agent: {image: '" + REPAIRED + "'}}");
        awaitBoth(
                "repaired agents",
                cluster -> assertThat(cluster.pods()).hasSize(3).allSatisfy(pod -> {
                    ContainerStatus agent =
                            pod.getStatus().getInitContainerStatuses().getFirst();
                    assertThat(pod.getSpec().getInitContainers().getFirst().getImage())
                            .isEqualTo(REPAIRED);
                    assertThat(agent.getReady()).isTrue();
                    if (before.contains(pod.getMetadata().getUid())) {
                        assertThat(agent.getRestartCount()).isPositive();
                    }
                }));
        assertThat(keptUids(busy)).isEqualTo(before);
        assertThat(kubernetes.plugin("status", "theirs", "-n", NAMESPACE).out()).contains("StateCopy");

        patchBoth("{stage: 4}");
        awaitBoth(
                "stage 4",
                cluster -> assertThat(cluster.status().path("stage").asInt()).isEqualTo(4));
        awaitBoth(
                "the job's hold",
                cluster -> assertThat(cluster.status().path("disruptions").toString())
                        .contains("may finish"));
        clusters.values()
                .forEach(cluster ->
                        Fleet.withClient(cluster, client -> client.keys().put("job", true)));
        assertNothingIsLost();
    }

    @Test
    @Order(2)
    void theRollsThatWaitedKeepTheState() {
        awaitRolledOut();
        assertNothingIsLost();
    }

    /** Without {@code rollingUpdate}, Kubernetes recreates a lost pod from the template that had the agent. */
    @Test
    @Order(3)
    void aPodThatIsLostDuringTheRemovalStillFindsItsSecrets() {
        adopted.kubectl(
                        "patch",
                        "statefulset",
                        "theirs",
                        "--type=merge",
                        "-p",
                        "spec: {updateStrategy: {rollingUpdate: null}}")
                .ok();
        adopted.kubectl("delete", "rrc", "theirs", "--wait=false").ok();
        eventually("the removal")
                .until(() ->
                        adopted.condition("Progressing").path("reason").asText().equals("RemovingAgent"));
        adopted.kubectl("delete", "pod", "theirs-0", "--wait=false").ok();

        adopted.kubectl("wait", "--for=delete", "rrc/theirs", "--timeout=170s").ok();
        eventually("three pods without an agent")
                .until(() -> adopted.pods().isEmpty()
                        && adopted.statefulSet().getStatus().getReadyReplicas() == 3);
    }

    private void assertNothingIsLost() {
        awaitBoth("the key and the job", cluster -> {
            assertThat(cluster.agent(cluster.leader(), "/kv/kept").path("value").asInt())
                    .isEqualTo(42);
            JsonNode job = job(cluster);
            assertThat(job.path("status").asText()).isEqualTo("completed");
            assertThat(job.path("attempt").asInt()).isOne();
            assertThat(cluster.condition("DataLoss").path("status").asText()).isEqualTo("False");
        });
    }

    private static JsonNode job(RingRift cluster) {
        return cluster.agent(cluster.leader(), "/work/job");
    }

    private Command.Result stage(String name, int stage, String... options) {
        return kubernetes.plugin(
                Stream.concat(Stream.of("stage", name, "" + stage, "-n", NAMESPACE), Stream.of(options))
                        .toArray(String[]::new));
    }

    private void awaitRolledOut() {
        ours.kubectl("wait", "--for=condition=RolledOut", "rrc", "--all", "--timeout=170s")
                .ok();
    }

    private void patchBoth(String spec) {
        clusters.keySet()
                .forEach(name -> ours.kubectl("patch", "rrc", name, "--type=merge", "-p", "spec: " + spec)
                        .ok());
    }

    private void awaitMessage(String type, String words) {
        awaitBoth(
                type,
                cluster -> assertThat(cluster.condition(type).path("message").asText())
                        .contains(words));
    }

    private void awaitBoth(String what, Consumer<RingRift> check) {
        clusters.forEach(
                (name, cluster) -> eventually(what + " of " + name).untilAsserted(() -> check.accept(cluster)));
    }

    private List<String> keptUids(String busy) {
        return Stream.concat(Stream.of(ours.pod(busy)), adopted.pods().stream())
                .map(pod -> pod.getMetadata().getUid())
                .sorted()
                .toList();
    }
}
