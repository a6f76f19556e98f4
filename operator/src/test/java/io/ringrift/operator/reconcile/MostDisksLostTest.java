package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most voters are lost with their disks: when the operator recovers by itself, and when it leaves that to a person. */
class MostDisksLostTest {
    private SimulatedOperator operator;

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anEphemeralStateIsRecoveredOnceForEachLoss(int stage) {
        start(stage, "ephemeralState: true");
        for (int loss = 1; loss <= 2; loss++) {
            loseDisks("demo-1", "demo-2");
            operator.steps(3);
            operator.restart();
            operator.steps(3);
            assertThat(generation()).isEqualTo(loss);
            assertThat(operator.condition("DataLoss").getMessage()).contains("the operator recovers");

            recover();
            assertThat(generation()).isEqualTo(loss);
        }
        assertThat(operator.events).filteredOn("DataRecovered"::equals).hasSize(2);
        assertThat(operator.events).doesNotContain("StateEnded");
    }

    @Test
    void aLossWhileRaftWasOffIsRecoveredOnTheWayBack() {
        start(4, "ephemeralState: true");
        operator.edit(spec(2, "ephemeralState: true"));
        operator.until(operator::isSettled);
        List.of("demo-1", "demo-2").forEach(operator.world::delete);
        operator.steps(5);

        operator.edit(spec(4, "ephemeralState: true"));
        operator.until(() -> generation() == 1);
        operator.step();
        recover();
    }

    @Test
    void votersThatAreOnlyAwayAreAwaited() {
        start(4, "ephemeralState: true");
        List.of("demo-1", "demo-2").forEach(voter -> operator.world.crash(voter, "dead"));
        operator.steps(30);
        assertThat(generation()).isZero();
    }

    @Test
    void theOwnerOfVolumesDecidesAndIsToldTheNextGeneration() {
        start(4, "ephemeralState: true");
        loseDisks("demo-1", "demo-2");
        operator.until(() -> generation() == 1);
        recover();
        operator.edit(spec(4, "ephemeralState: true, storage: {size: 1Gi}"));
        operator.until(operator::isSettled);

        loseDisks("demo-1", "demo-2");
        operator.steps(10);

        assertThat(generation()).isEqualTo(1);
        assertThat(operator.condition("DataLoss").getMessage()).contains("recoveryGeneration to 2");
    }

    private void start(int stage, String fields) {
        operator = new SimulatedOperator(spec(stage, fields));
        operator.until(() -> operator.isSettled() && operator.status().holdsState());
    }

    private static String spec(int stage, String fields) {
        return "{stage: " + stage + ", replicas: 3, rollout: {soak: 0s, verify: 1s}, " + fields + "}";
    }

    private void loseDisks(String... voters) {
        operator.world.logs.removeAll(List.of(voters));
    }

    /** Does what the agents do with a higher generation. */
    private void recover() {
        operator.world.groupId = (generation() + 1) + "-000000ff";
        operator.world.logs.addAll(operator.world.group);
        operator.until(() -> operator.isSettled() && operator.status().holdsState());
        assertThat(operator.status().rollout().failure()).isNull();
    }

    private long generation() {
        return operator.documents.base().recoveryGeneration();
    }
}
