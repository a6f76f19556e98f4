package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A release beside a dead node, whose pods never end. The simulated cluster fails any eviction that costs a majority. */
class DeadNodeTest {
    private static final String NODE = "dead";
    private static final String QUICK = "updateStrategy: {maxUnavailable: 25%}";

    private SimulatedOperator operator;
    private SimulatedCluster world;
    private String fields;

    /** What the operator can see of the node's death. */
    enum Evidence {
        /** Kubernetes has marked the pods as unready, and the operator may not read nodes. */
        PODS,
        /** Only the node tells, because its pods were unready before. */
        NODE,
        /** Kubernetes has also deleted the pods. */
        DELETED_PODS
    }

    @ParameterizedTest
    @CsvSource({
        "0,true,PODS",
        "0,false,DELETED_PODS",
        "3,false,NODE",
        "4,false,PODS",
        "4,true,NODE",
        "4,true,DELETED_PODS"
    })
    void theFirstNewPodComesAsSoonAsWithoutTheFault(int stage, boolean quick, Evidence evidence) {
        start(stage, quick ? QUICK : "");
        Duration healthy = release("v2", 1);
        release("v2", 9);

        kill(evidence, 6, 7, 8);

        assertThat(release("v3", 1)).isLessThanOrEqualTo(healthy);
        release("v3", 6);
        assertThatTheStatusNamesTheNode();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void podsThatStillLookReadyAreNotChosenFirst(int stage) {
        start(stage, "");
        world.crash("demo-8", NODE);

        release("v2", 1);

        assertThat(world.alive()).contains("demo-8");
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenVersionCostsOnePodEvenIfTheNodeReturns(Evidence evidence) {
        start(4, QUICK);
        kill(evidence, 7, 8);
        world.unreadyImages.add("v2");

        edit("v2");
        operator.steps(30);

        assertThat(world.serving()).hasSize(6);
        assertThat(world.alive()).hasSize(evidence == Evidence.DELETED_PODS ? 7 : 9);
    }

    @ParameterizedTest
    @CsvSource({"3,3,false", "4,3,true", "4,5,true", "4,5,false"})
    void votersWaitForTheirMajorityAndTheOthersPass(int stage, int voters, boolean quick) {
        start(stage, "disruptionBudget: false, consensus: {voters: %d}, %s".formatted(voters, quick ? QUICK : ""));
        kill(Evidence.PODS, voters == 3 ? new int[] {2, 8} : new int[] {3, 4, 8});

        release("v2", 8 - voters);

        assertThatTheStatusNamesTheNode();
        assertThat(serving("v1")).hasSize(voters / 2 + 1);
        assertThat(operator.cordons).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewPodWhoseNodeDiesDoesNotHoldTheRoll(boolean quick) {
        start(4, quick ? QUICK : "");
        release("v2", 1);

        kill(Evidence.NODE, 8);

        release("v2", 8);
        assertThat(serving("v1")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "storage: {size: 4Gi}",
                "volumeClaimTemplates: [{metadata: {name: own}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}}]"
            })
    void withClaimsTheStatusNamesTheTaintThatFreesTheDisks(String claims) {
        start(0, claims + ",");
        kill(Evidence.NODE, 8);

        release("v2", 8);

        operator.steps(8);
        assertThat(operator.condition("PodsUpdated").getMessage())
                .contains(
                        "machine is off",
                        "kubectl taint node dead node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
                .doesNotContain("--force");
    }

    private void assertThatTheStatusNamesTheNode() {
        operator.steps(8);
        assertThat(operator.condition("PodsUpdated").getMessage())
                .contains("node dead", "kubectl delete pod", "spec.nodeName=dead");
    }

    private void kill(Evidence evidence, int... ordinals) {
        for (String member :
                IntStream.of(ordinals).mapToObj(ordinal -> "demo-" + ordinal).toList()) {
            world.crash(member, NODE);
            String containersReady = evidence == Evidence.NODE ? "False" : "True";
            world.pods
                    .get(member)
                    .getStatus()
                    .setConditions(List.of(
                            new PodConditionBuilder()
                                    .withType("Ready")
                                    .withStatus("False")
                                    .withLastTransitionTime(world.now.toString())
                                    .build(),
                            new PodConditionBuilder()
                                    .withType("ContainersReady")
                                    .withStatus(containersReady)
                                    .build()));
            if (evidence == Evidence.DELETED_PODS) {
                world.delete(member);
            }
        }
        if (evidence == Evidence.NODE) {
            world.silentNodes.add(NODE);
        }
        operator.steps(2);
    }

    /** Returns the time until that many pods serve the image. */
    private Duration release(String image, int pods) {
        Instant began = world.now;
        edit(image);
        operator.until(() -> serving(image).size() >= pods);
        Duration took = Duration.between(began, world.now);
        if (pods == world.pods.size()) {
            operator.steps(4);
        }
        return took;
    }

    private List<Pod> serving(String image) {
        return world.serving().stream()
                .map(world.pods::get)
                .filter(pod ->
                        pod.getSpec().getContainers().getFirst().getImage().equals(image))
                .toList();
    }

    private void start(int stage, String more) {
        fields = "stage: %d, replicas: 9, %s".formatted(stage, more);
        operator = new SimulatedOperator(spec("v1"));
        operator.handsOver = true;
        world = operator.world;
        operator.until(operator::isSettled);
        operator.steps(3);
    }

    private void edit(String image) {
        operator.edit(spec(image));
    }

    private String spec(String image) {
        return "{template: {spec: {containers: [{name: w, image: %s}]}}, %s}".formatted(image, fields);
    }
}
