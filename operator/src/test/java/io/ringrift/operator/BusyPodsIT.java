package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.testing.FakeQueue;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Rolls, scale-ins and node autoscalers beside pods that hold work, on a real API server. */
@ExtendWith(SharedKubeApi.class)
class BusyPodsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String NEW_TEMPLATE = "{agent: {resources: {limits: {memory: 300Mi}}}}";
    private static final String KARPENTER = "karpenter.sh/do-not-disrupt";
    private static final String AUTOSCALER = "cluster-autoscaler.kubernetes.io/safe-to-evict";

    private KubeApi api;
    private String namespace;
    private RunningOperator operator;
    private TestCluster cluster;
    private FakeQueue queue;
    private volatile Duration clockAhead = Duration.ZERO;

    @BeforeEach
    void start(KubeApi shared) {
        api = shared;
        namespace = api.newNamespace();
        startOperator();
    }

    @AfterEach
    void stop() {
        cluster.close();
        operator.close();
    }

    @Test
    void aRollTakesIdlePodsFirstAndWaitsForTheBusyOneAcrossARestartOfTheOperator() {
        run(4, "{finishWithin: 1h}");
        queue.give("w-3", "train-7");
        queue.cordon("w-1", "kubectl/" + uid("w-1"));
        queue.cordon("laptop", "user");

        cluster.edit(NEW_TEMPLATE);
        RingRiftClusterStatus waiting =
                awaitMessage("3 of 4 run the new template; w-3 may finish work item train-7 until ");
        assertThat(cluster.nodes.replaced()).containsExactly("w-2", "w-1", "w-0");
        awaitCordons(Map.of("w-3", Set.of("operator/" + uid("w-3")), "laptop", Set.of("user")));
        DrainingPod before = waiting.work().draining().getLast();
        assertThat(TestCluster.condition(waiting, "PodsUpdated").getMessage()).contains(before.deadline());

        operator.close();
        clockAhead = Duration.ofSeconds(5);
        queue.give("w-3", "claimed-ahead");
        startOperator();
        awaitMessage("w-3 may finish work item claimed-ahead until " + before.deadline());

        queue.finish("w-3");
        cluster.awaitCondition("PodsUpdated", "True");
        awaitCordons(Map.of("laptop", Set.of("user")));
        assertThat(cluster.events("WorkInterrupted")).isEmpty();
    }

    @Tag("long")
    @Test
    void anOperatorWithoutItsLeaseLeavesTheCordonsOfItsSuccessor() {
        run(3, "{protect: true}");
        operator.holdsLease = false;
        queue.cordon("w-1", "operator/" + uid("w-1"));
        queue.give("w-2", "train-7");

        await("the queue was read")
                .atMost(PATIENCE)
                .until(() -> cluster.client
                        .pods()
                        .inNamespace(namespace)
                        .withName("w-2")
                        .get()
                        .getMetadata()
                        .getAnnotations()
                        .containsKey(KARPENTER));
        assertThat(queue.cordons()).containsOnlyKeys("w-1");

        operator.holdsLease = true;
        awaitCordons(Map.of());
    }

    @Tag("long")
    @Test
    void aPauseReleasesTheCordonsAndADeadlineEndsTheWait() {
        run(3, "{finishWithin: 1h}");
        List.of("w-0", "w-1", "w-2").forEach(pod -> queue.give(pod, "of-" + pod));
        cluster.edit(NEW_TEMPLATE);
        await().atMost(PATIENCE).until(() -> queue.cordons().keySet().equals(Set.of("w-1", "w-2")));

        cluster.annotate("ringrift.io/rollout", "pause");
        awaitCordons(Map.of());
        assertThat(cluster.nodes.replaced()).isEmpty();

        cluster.edit("{work: {finishWithin: 1s}}");
        cluster.annotate("ringrift.io/rollout", null);
        await().atMost(PATIENCE).until(() -> cluster.events("WorkInterrupted").size() == 3);
        cluster.awaitCondition("PodsUpdated", "True");
    }

    @Tag("long")
    @Test
    void aScaleInKeepsTheBusyPodUntilItsWorkHasEnded() {
        run(5, "{finishWithin: 1h}");
        queue.give("w-3", "train-7");

        cluster.edit("{replicas: 3}");
        awaitMessage("Scaling in: w-3 may finish work item train-7 until ");
        awaitReplicas(4);
        await().atMost(PATIENCE).until(() -> cluster.condition("Progressing").getReason(), "ScalingIn"::equals);
        cluster.nodes.delete(4);
        awaitCordons(Map.of("w-3", Set.of("operator/" + uid("w-3"))));

        queue.finish("w-3");
        awaitReplicas(3);
        assertThat(queue.cordons()).as("until the pod has ended").containsOnlyKeys("w-3");
        cluster.nodes.delete(3);
        awaitCordons(Map.of());
    }

    @Test
    void anUnreadableQueueIsWaitedForButLeavingRaftIsNot() {
        run(3, "{finishWithin: 1h}");
        queue.give("w-2", "train-7");

        cluster.edit(NEW_TEMPLATE);
        awaitMessage("2 of 3 run the new template; w-2 may finish work item train-7");

        queue.mode(FakeQueue.Mode.NO_QUORUM);
        queue.finish("w-2");
        awaitMessage("it answered 503 NO_QUORUM");
        assertThat(cluster.nodes.replaced()).containsExactly("w-1", "w-0");

        cluster.edit("{consensus: {mode: bully}}");
        cluster.awaitCondition("PodsUpdated", "True");
        cluster.awaitStatus("no queue", status -> status.work() == null);
    }

    @Tag("long")
    @Test
    void aRollThatABudgetKeepsGivesItsPodsBackUntilItCanGoOn() {
        run(3, "{finishWithin: 1h}");
        queue.give("laptop", "elsewhere");
        cluster.edit("{disruptionBudget: false}");
        var budgets = api.client().policy().v1().podDisruptionBudget().inNamespace(namespace);
        await().atMost(PATIENCE).until(() -> budgets.list().getItems().isEmpty());
        budgets.resource(Serialization.unmarshal(
                        "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: strict}\n"
                                + "spec: {minAvailable: 3, selector: {matchLabels: {ringrift.io/cluster: w}}}",
                        PodDisruptionBudget.class))
                .create();
        cluster.edit(NEW_TEMPLATE);
        awaitMessage("the disruption budget blocks the eviction of w-2");
        assertThat(queue.cordons()).containsKey("w-2");

        clockAhead = Duration.ofMinutes(6);
        awaitCordons(Map.of());
        int requests = queue.cordonRequests();
        await().during(Duration.ofSeconds(6)).atMost(PATIENCE).until(() -> queue.cordonRequests() == requests);

        budgets.withName("strict").delete();
        cluster.awaitCondition("PodsUpdated", "True");
        assertThat(cluster.nodes.replaced()).containsExactly("w-2", "w-1", "w-0");
    }

    @Test
    void busyPodsHoldOffNodeAutoscalersUnlessTheUserSaysOtherwise() {
        run(3, "{}");
        pod("w-2").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"metadata": {"annotations": {"%s": "true"}}}""".formatted(AUTOSCALER));
        queue.give("w-1", "a");
        queue.give("w-2", "b");

        cluster.edit("{work: {protect: true}}");
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(annotations("w-1")).containsEntry(KARPENTER, "true").containsEntry(AUTOSCALER, "false");
            assertThat(annotations("w-2")).containsEntry(KARPENTER, "true").containsEntry(AUTOSCALER, "true");
        });
        assertThat(annotations("w-0")).doesNotContainKeys(KARPENTER, AUTOSCALER);

        queue.finish("w-2");
        await().atMost(PATIENCE).until(() -> !annotations("w-2").containsKey(KARPENTER));
        assertThat(annotations("w-2")).containsEntry(AUTOSCALER, "true");

        cluster.edit("{work: null}");
        await().atMost(PATIENCE).until(() -> !annotations("w-1").containsKey(KARPENTER));
        assertThat(cluster.nodes.replaced()).isEmpty();
        assertThat(queue.cordonRequests()).isZero();
    }

    private void startOperator() {
        operator = RunningOperator.withClock(() -> Instant.now().plus(clockAhead), api, namespace);
    }

    private void run(int replicas, String work) {
        cluster = new TestCluster(api.client(), namespace, "w")
                .create("{stage: 0, replicas: " + replicas + ", consensus: {mode: raft}, work: " + work + "}")
                .run(replicas);
        queue = cluster.nodes.queue();
        cluster.nodes.control(cluster.port);
        cluster.awaitCondition("Ready", "True");
    }

    private Resource<Pod> pod(String name) {
        return api.client().pods().inNamespace(namespace).withName(name);
    }

    private String uid(String name) {
        return pod(name).get().getMetadata().getUid();
    }

    private Map<String, String> annotations(String name) {
        return pod(name).get().getMetadata().getAnnotations();
    }

    private RingRiftClusterStatus awaitMessage(String words) {
        return cluster.awaitMessage("PodsUpdated", words);
    }

    private void awaitCordons(Map<String, Set<String>> expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(queue.cordons()).isEqualTo(expected));
    }

    private void awaitReplicas(int replicas) {
        await().atMost(PATIENCE).until(() -> cluster.workload().get().getSpec().getReplicas() == replicas);
    }
}
