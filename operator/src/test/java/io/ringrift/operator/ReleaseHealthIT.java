package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.testing.FakePoolNodes;
import io.ringrift.operator.testing.FakeQueue;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Helm, Flux, Argo CD and kubectl say in each state what deployment-tools.md promises. */
@ExtendWith(SharedKubeApi.class)
class ReleaseHealthIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SOAK = "rollout: {soak: 1d, verify: 9m}";
    private static final String RAFT = "consensus: {mode: raft}, work: {finishWithin: 1h}";

    @TempDir
    Path scratch;

    private KubeApi api;
    private String namespace;
    private RunningOperator operator;
    private TestCluster cluster;
    private ToolVerdicts tools;

    @BeforeEach
    void start(KubeApi shared) throws IOException {
        api = shared;
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
        cluster = new TestCluster(api.client(), namespace, "demo");
        tools = new ToolVerdicts(api, namespace, "RingRiftCluster", "demo", scratch);
    }

    @AfterEach
    void stop() {
        cluster.close();
        operator.close();
    }

    @Test
    void aReleaseWaitsForItsPodsButNotForTheSoak() throws IOException {
        install(1, "rollout: {verify: 0s}");
        release(2, "app", SOAK).expect("soak");

        cluster.nodes.newPodsAreReady(false);
        release(2, "typo", SOAK).expect("being replaced");
        await().atMost(PATIENCE)
                .until(() -> pods("typo").size() == 1
                        && pod(pods("typo").getFirst()).get().getStatus().getPodIP() != null);
        breakPod(pods("typo").getFirst(), "w", "ImagePullBackOff", 0);
        tools.expect("wrong image");

        cluster.nodes.newPodsAreReady(true);
        release(2, "app", SOAK).expect("soak");
        assertThat(pods("app")).hasSize(3);
    }

    @Tag("long")
    @Test
    void aStageIsHealthyUntilItFails() throws IOException {
        install(1, "rollout: {verify: 0s}");
        release(2, "app", SOAK).expect("soak");
        cluster.annotate("ringrift.io/rollout", "promote");
        tools.awaitColumn("Verifying").expect("verified");
        cluster.annotate("ringrift.io/rollout", "pause");
        tools.awaitColumn("Paused");
        release(2, "next", SOAK).expect("paused");
        cluster.annotate("ringrift.io/rollout", "abort");
        tools.awaitColumn("Failed").expect("aborted");
        release(2, "fixed", SOAK).expect("soak");
        assertThat(pods("fixed")).hasSize(3);
        release(1, "app", SOAK).expect("asked for");

        cluster.nodes.agents().forEach(agent -> agent.refuse("no"));
        release(2, "app", "rollout: {soak: 0s, verify: 9m}").expect("stage failed");
    }

    @Tag("long")
    @Test
    void aRefusalFailsOnlyItsOwnReleaseAndAJobNone() throws IOException {
        install(RAFT);
        release(0, "app", RAFT + ", commonMetadata: {labels: {team: 'not a label'}}")
                .expect("refused");
        String valid = RAFT + ", commonMetadata: {labels: {team: ml}}";
        release(0, "' padded '", valid).expect("refused");

        cluster.nodes.queue().give("demo-1", "train-7");
        release(0, "next", valid).expect("running job");
        assertThat(pods("next")).containsExactly("demo-0", "demo-2");
    }

    @Tag("long")
    @Test
    void aLostStateFailsNoReleaseButIsNotHealthy() throws IOException {
        install(RAFT);
        cluster.nodes.agents().forEach(agent -> agent.holdState("1-0000000a"));
        cluster.awaitStatus("the state", RingRiftClusterStatus::holdsState);

        cluster.nodes.agents().forEach(agent -> agent.nameGroup("1-0000000b"));

        tools.awaitColumn("DataLoss").expect("and a leader leads");
    }

    @Tag("long")
    @Test
    void aResourceWaitsForItsOperator() throws IOException {
        String unwatched = api.newNamespace();
        new ToolVerdicts(api, unwatched, "RingRiftCluster", "alone", scratch)
                .spec("stage: 0")
                .expect("not seen");
        new ToolVerdicts(api, unwatched, "RingRiftPool", "gpu", scratch)
                .spec(pool(1, "app"))
                .expect("not seen");
    }

    @Tag("long")
    @Test
    void aPoolIsJudgedLikeACluster() throws IOException {
        var pool = new ToolVerdicts(api, namespace, "RingRiftPool", "gpu", scratch);
        pool.spec(pool(0, "worker")).expect("is missing");
        install(RAFT);
        pool.expect("asked for");
        pool.spec(pool(1, "' padded '")).expect("refused");
        pool.spec(pool(1, "crashes")).expect("being replaced");
        await().atMost(PATIENCE).until(() -> pods("crashes").size() == 1);
        breakPod(pods("crashes").getFirst(), "w", "CrashLoopBackOff", 3);
        pool.expect("crash loop");
        pool.spec(pool(0, "worker")).expect("asked for");
        // No kubelet ends the evicted pod.
        pods("crashes").forEach(name -> pod(name).withGracePeriod(0).delete());

        FakeQueue queue = cluster.nodes.queue();
        try (var _ = new FakePoolNodes(api.client(), namespace, queue)) {
            pool.spec(pool(1, "worker")).expect("asked for");
            pool.spec(pool(1, "' padded '")).expect("refused");
            queue.give(pods("worker").getFirst(), "train-7");
            pool.spec(pool(1, "next")).expect("running job");
            pool.spec(pool(0, "next")).expect("A pool shrinks");
        }
    }

    @Tag("long")
    @Test
    void anAdoptedClusterAnswersForItsAgentsAlone() throws IOException {
        String spec = "stage: 0, workloadRef: {name: demo}, " + transport();
        tools.spec(spec).expect("is missing");
        adopt(1);
        cluster.run(1);
        tools.expect("asked for");
        tools.spec(spec + ", agent: {image: next}").expect("OnDelete");

        cluster.nodes.delete(0);
        cluster.nodes.newPodsAreReady(false);
        cluster.run(1);
        breakPod("demo-0", "w", "CrashLoopBackOff", 3);
        cluster.awaitMessage("Ready", "CrashLoopBackOff");
        tools.expect("is missing");
        breakPod("demo-0", "ringrift-agent", "ImagePullBackOff", 0);
        tools.expect("wrong image");
    }

    @Test
    @Tag("long")
    void aFixOfAnAdoptedStatefulSetPassesAfterAFailedStageAndSoDoesAScaleToZero() throws IOException {
        String spec =
                "workloadRef: {name: demo}, consensus: {voterNames: [demo-0, demo-1, demo-2]}, rollout: {soak: 0s}, "
                        + transport();
        tools.spec("stage: 0, " + spec).expect("is missing");
        adopt(3);
        cluster.run(3).awaitCondition("RolledOut", "True");
        cluster.nodes.agents().forEach(agent -> agent.refuse("no"));
        tools.spec("stage: 1, " + spec).expect("stage failed");

        // Kubernetes records the time of a write in whole seconds.
        Instant failed = Instant.parse(cluster.status().rollout().failedSince());
        await().until(() -> Instant.now().isAfter(failed.plusSeconds(1)));
        assertThat(api.run("kubectl", "set", "image", "-n", namespace, "statefulset/demo", "w=fixed")
                        .status())
                .isZero();
        cluster.awaitStatus(
                "no Stalled",
                status -> status.conditions().stream()
                        .noneMatch(condition -> condition.getType().equals("Stalled")));
        tools.expect("earlier release");

        tools.spec("stage: 0, " + spec).expect("asked for");
        cluster.workload().patch("{\"spec\": {\"replicas\": 0}}");
        List.of(0, 1, 2).forEach(cluster.nodes::delete);
        cluster.awaitStatus("no pods", status -> status.summary().ready().equals("0/0"));
        tools.expect("scaled to zero");
        assertThat(cluster.condition("Degraded").getStatus()).isEqualTo("False");
    }

    @Test
    @Tag("long")
    void theOnlyVoterIsReplacedWhileItsStateIsEmptyAndThenFailsTheRelease() throws IOException {
        String spec = "replicas: 1, rollout: {verify: 0s}, " + transport() + ", ";
        tools.spec(spec + "stage: 4, " + template("app")).expect("is missing");
        cluster.run(1).nodes.control(cluster.port);
        cluster.nodes.agent(0).nameGroup("1-a");
        cluster.awaitCondition("RolledOut", "True");
        tools.spec(spec + "stage: 4, " + template("next")).expect("asked for");
        assertThat(pods("next")).hasSize(1);

        // A pod counts as a copy of the state only if its kubelet says that the agent has run.
        pod("demo-0").subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"initContainerStatuses": [{"name": "ringrift-agent", "ready": true,
                  "state": {"running": {"startedAt": "2020-01-01T00:00:00Z"}}}]}}""");
        cluster.nodes.agent(0).holdState("1-b");
        cluster.awaitStatus("the state", RingRiftClusterStatus::holdsState);
        tools.spec(spec + "stage: 4, " + template("last")).expect("only voter");
        tools.spec(spec + "stage: 3, " + template("last")).expect("suspended state");
        tools.spec(spec + "stage: 0, " + template("last")).expect("suspended state");
        assertThat(pods("next")).hasSize(1);
    }

    @Tag("long")
    @Test
    void aReleaseOfZeroReplicasSucceedsUnlessItWouldLoseTheState() throws IOException {
        String spec = "stage: 4, consensus: {voters: 1, voterNames: [demo-0]}, rollout: {verify: 0s}, " + transport();
        tools.spec(spec + ", replicas: 0").expect("scaled to zero");
        assertThat(cluster.workload().get().getSpec().getReplicas()).isZero();

        tools.spec(spec + ", replicas: 1").expect("is missing");
        cluster.run(1).nodes.agent(0).holdState("1-a");
        cluster.awaitStatus("the state", RingRiftClusterStatus::holdsState);
        cluster.awaitCondition("RolledOut", "True");
        tools.spec(spec + ", replicas: 0").expect("would lose");

        cluster.edit("{ephemeralState: true}");
        await().atMost(PATIENCE).until(() -> cluster.workload().get().getSpec().getReplicas() == 0);
        cluster.nodes.delete(0);
        tools.awaitColumn("Complete").expect("scaled to zero");
        assertThat(cluster.status().replicatedState()).isEqualTo(ReplicatedStateStatus.empty(0));
    }

    @Test
    void aPoolWithReadyAtMinNeedsNoQueue() throws IOException {
        cluster.create("{stage: 0, replicas: 1}").run(1);
        var pool = new ToolVerdicts(api, namespace, "RingRiftPool", "gpu", scratch);
        String spec = "cluster: demo, " + template("worker") + ", scaling: {workTypes: [train], max: 2";
        pool.spec(spec + "}").expect("A pool shrinks");
        pool.spec(spec + ", readyAtMin: true}").expect("has its minimum");
        pool.spec(spec + ", readyAtMin: true, min: 1}").expect("being replaced");
        await().atMost(PATIENCE).until(() -> pods("worker").size() == 1);
        breakPod(pods("worker").getFirst(), "w", "ImagePullBackOff", 0);
        pool.expect("wrong image");
    }

    private void adopt(int replicas) {
        api.client().resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: demo, namespace: %s, annotations: {ringrift.io/inject: demo}}
                spec:
                  replicas: %d
                  updateStrategy: {type: OnDelete}
                  selector: {matchLabels: {app: demo}}
                  template: {metadata: {labels: {app: demo}}, spec: {containers: [{name: w, image: app}]}}
                """.formatted(namespace, replicas)).create();
        await().atMost(PATIENCE)
                .until(() -> cluster.workload().get().getMetadata().getGeneration() > 1);
    }

    private void install(String settings) throws IOException {
        install(0, settings);
    }

    private void install(int stage, String settings) throws IOException {
        release(stage, "app", settings).expect("is missing");
        cluster.run(3).nodes.control(cluster.port);
        tools.expect("asked for");
    }

    private ToolVerdicts release(int stage, String image, String settings) throws IOException {
        return tools.spec(String.join(", ", "replicas: 3", "stage: " + stage, template(image), settings, transport()));
    }

    private String transport() {
        return "security: {tls: false}, ports: {http: " + cluster.port + "}";
    }

    private static String pool(int replicas, String image) {
        return "cluster: demo, replicas: " + replicas + ", " + template(image);
    }

    private static String template(String image) {
        return "template: {spec: {nodeName: node, containers: [{name: w, image: " + image + "}]}}";
    }

    private List<String> pods(String image) {
        return api.client().pods().inNamespace(namespace).list().getItems().stream()
                .filter(pod -> pod.getSpec().getContainers().stream().anyMatch(one -> image.equals(one.getImage())))
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private PodResource pod(String name) {
        return api.client().pods().inNamespace(namespace).withName(name);
    }

    private void breakPod(String name, String container, String reason, int restarts) {
        pod(name).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"startTime": "2020-01-01T00:00:00Z", "containerStatuses": [
                  {"name": "%s", "restartCount": %d, "state": {"waiting": {"reason": "%s"}}}]}}
                """.formatted(
                        container, restarts, reason));
    }
}
