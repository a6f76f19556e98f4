package io.ringrift.operator.reconcile;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.status.memory.FormerCluster;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Epochs and lock tokens rise however a cluster without volumes loses its state. {@link SimulatedFences} asserts that. */
class RisingFencesTest {
    private final SimulatedOperator operator = new SimulatedOperator("{stage: 4}");
    private final SimulatedCluster world = operator.world;
    private final SimulatedFences fences = new SimulatedFences(operator);
    private String consensus = "";

    @ParameterizedTest
    @ValueSource(strings = {"", "fenceFloor: 0"})
    void afterSeveralNightsWithAndWithoutWrites(String fields) {
        consensus = fields;
        reach(4);
        for (boolean writes : new boolean[] {true, false, false, true}) {
            stop();
            world.written = writes;
            operator.restart();
            reach(4);
        }
    }

    @Test
    void afterALockThatWasTakenWhileThePodsEnded() {
        world.written = false;
        reach(4);
        stop();
        reach(4);
    }

    @Test
    void afterASuspendedStateIsLostAndItsLossIsAcknowledged() {
        reach(4);
        reach(0);
        world.alive().forEach(world::delete);
        until(() -> operator.status().replicatedState().lost() != null);
        annotate(
                RingRiftCluster.LOSS_ACKNOWLEDGED,
                operator.status().replicatedState().lost().since());
        until(() -> "False".equals(operator.condition("DataLoss").getStatus()));
        reach(4);
    }

    @Test
    void afterAStoppedResourceIsCreatedAgain() {
        reach(4);
        stop();
        FormerCluster former = FormerCluster.of(operator.cluster, world.now).orElseThrow();
        operator.cluster.setStatus(null);
        operator.cluster.setStatus(former.inherited(operator.cluster));
        reach(4);
    }

    private void stop() {
        edit(4, 0);
        until(() -> {
            if (operator.status().hasStopPhase(StopStatus.BLOCKED)) {
                operator.giveUpState();
            }
            return world.pods.isEmpty();
        });
    }

    private void reach(int stage) {
        edit(stage, 3);
        until(() -> operator.isSettled() && operator.status().stop() == null && world.queueIsOn() == (stage == 4));
    }

    private void edit(int stage, int replicas) {
        operator.edit("{stage: %d, replicas: %d, consensus: {%s}, rollout: {soak: 0s, verify: 1s}}"
                .formatted(stage, replicas, consensus));
    }

    private void annotate(String key, String value) {
        operator.cluster.getMetadata().setAnnotations(Map.of(key, value));
    }

    private void until(BooleanSupplier done) {
        operator.until(() -> {
            fences.check();
            return done.getAsBoolean();
        });
    }
}
