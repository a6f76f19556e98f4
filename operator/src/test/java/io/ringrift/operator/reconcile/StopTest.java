package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster goes to zero replicas and back, and takes the night neither for a failure nor for health. */
class StopTest {

    private static final String QUICK = "rollout: {soak: 0s, verify: 1s}, ";
    private static final String VOLUMES = "storage: {size: 1Gi}, ";

    private SimulatedOperator operator;
    private String fields;

    @ParameterizedTest
    @CsvSource({"0, 5", "3, 5", "4, 1", "4, 7"})
    void theVotersStopTogetherAndAnyNumberStartsThem(int stage, int replicas) {
        run(stage, 5, QUICK + VOLUMES);
        stop(stage);
        assertThat(operator.status().rollout().voters()).hasSize(3);
        assertThat(operator.world.group).hasSize(stage < 3 ? 0 : 3);
        assertThat(operator.condition("Ready").getReason()).isEqualTo("ScaledToZero");
        assertThat(operator.condition("LeaderElected").getStatus()).isEqualTo("Unknown");
        assertThat(operator.condition("Degraded").getStatus()).isEqualTo("False");

        reach(stage, replicas);
        assertThat(operator.status().rollout().voters()).isEqualTo(operator.cluster.voterNames());
        assertThat(operator.events).doesNotContain("LeaderLost", "DataLoss", "QueueSuspended");
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "60, 10"})
    void aJobGetsItsTime(int length, int minutes) {
        run(4, 5, QUICK + VOLUMES + "work: {finishWithin: 10m}");
        Instant began = operator.world.now;
        operator.world.start("demo-0", Duration.ofMinutes(length));
        edit(4, 0);
        operator.steps(10);
        assertThat(operator.world.alive()).hasSize(3);
        assertThat(operator.cordons).hasSize(3);

        operator.restart();
        operator.until(operator.world.pods::isEmpty);
        assertThat(Duration.between(began, operator.world.now).toMinutes()).isEqualTo(minutes);
    }

    @Test
    void aStopIsNotCalledARoll() {
        run(4, 5, QUICK + VOLUMES + "work: {finishWithin: 10m}");
        operator.world.start("demo-0", Duration.ofMinutes(1));
        fields += ", agent: {image: newer}";
        edit(4, 0);
        operator.until(() -> {
            assertThat(operator.status().rollout().message()).doesNotContain("Rolling pods");
            return operator.world.pods.isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aStateWithoutVolumesKeepsItsVotersUntilItIsGivenUp(int stage) {
        run(4, 5, QUICK);
        edit(stage, 0);
        operator.steps(20);
        assertThat(operator.world.alive()).containsExactly("demo-0", "demo-1", "demo-2");
        assertThat(operator.condition("Progressing").getMessage()).contains("add spec.storage", "spec.ephemeralState");

        fields += "ephemeralState: true";
        stop(stage);
        reach(4, 1);
        assertThat(operator.events).containsOnlyOnce("StopBlocked").doesNotContain("DataLoss");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutAGroupOnDiskOnlyTheWantedPodsStart(boolean createdAtZero) {
        fields = createdAtZero ? VOLUMES : "";
        operator = new SimulatedOperator(spec(4, createdAtZero ? 0 : 3));
        operator.world.written = false;
        operator.steps(2);
        assertThat(operator.world.pods).hasSize(createdAtZero ? 0 : 3);
        operator.steps(10);
        stop(4);

        edit(4, 1);
        operator.until(() -> {
            assertThat(operator.world.pods).hasSizeLessThan(2);
            return operator.isSettled();
        });
        assertThat(operator.world.queueIsOn()).isTrue();
    }

    @Test
    void theSoakContinuesWhereItStopped() {
        run(1, 3, "rollout: {soak: 20m}");
        edit(2, 3);
        operator.steps(120);
        stop(2);
        assertThat(operator.condition("Soaked").getMessage()).contains("paused", "10 min of 20 min");

        Instant morning = operator.world.now;
        edit(2, 3);
        operator.until(() -> operator.status().rollout().direction() != null);
        assertThat(Duration.between(morning, operator.world.now))
                .isBetween(Duration.ofMinutes(9), Duration.ofMinutes(11));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 8, 12, 16})
    void aStepOfTheRolloutOutlastsTheNight(int steps) {
        run(0, 3, QUICK + VOLUMES);
        edit(4, 3);
        operator.steps(steps);
        stop(4);
        reach(4, 3);
    }

    @Test
    void aStageThatIsLoweredAtNightNeverRunsAgain() {
        run(4, 3, QUICK + VOLUMES);
        stop(4);
        stop(0);
        assertThat(operator.status().stage()).isZero();
        reach(0, 3);
        reach(4, 3);
        assertThat(operator.events).doesNotContain("DataLoss");
    }

    @Test
    void aStartWithoutALeaderIsAFailureAfterTheDeadline() {
        run(4, 3, QUICK + VOLUMES);
        stop(4);
        operator.world.unschedulable.addAll(operator.cluster.voterNames());
        edit(4, 3);
        operator.steps(100);
        assertThat(operator.condition("Ready").getStatus()).isEqualTo("False");
        assertThat(operator.condition("LeaderElected").getStatus()).isEqualTo("Unknown");
        operator.steps(30);
        assertThat(operator.condition("LeaderElected").getStatus()).isEqualTo("False");
    }

    @Test
    void aDrillEndsBeforeTheStopAndNoneBeginsAfterIt() {
        run(4, 5, QUICK + VOLUMES);
        requestDrill();
        assertThat(operator.status().knownDrills().running()).isPresent();
        edit(4, 0);
        operator.until(() -> {
            assertThat(operator.world.alive()).hasSize(5);
            return operator.status().knownDrills().running().isEmpty();
        });

        stop(4);
        requestDrill();
        assertThat(operator.status().drills().refusal()).contains("scaled to zero");
        reach(4, 3);
    }

    private void requestDrill() {
        String request = "rollback to=0 uid=" + operator.cluster.getMetadata().getUid() + " at=" + operator.world.now;
        operator.cluster.getMetadata().setAnnotations(Map.of("ringrift.io/drill", request));
        operator.step();
    }

    private void run(int stage, int replicas, String otherFields) {
        fields = otherFields;
        operator = new SimulatedOperator(spec(stage, replicas));
        operator.until(operator::isSettled);
    }

    /** Stops the cluster for a night, in which the operator restarts and nothing else changes. */
    private void stop(int stage) {
        edit(stage, 0);
        operator.until(operator.world.pods::isEmpty);
        operator.steps(3);
        var evening = operator.status();
        operator.world.now = operator.world.now.plus(Duration.ofHours(14));
        operator.restart();
        operator.steps(3);
        assertThat(operator.status()).usingRecursiveComparison().isEqualTo(evening);
    }

    private void reach(int stage, int replicas) {
        edit(stage, replicas);
        operator.until(() -> {
            assertThat(operator.status().rollout().failure()).isNull();
            return operator.isSettled()
                    && operator.status().phase() == Phase.STABLE
                    && operator.status().stop() == null;
        });
    }

    private void edit(int stage, int replicas) {
        operator.edit(spec(stage, replicas));
    }

    private String spec(int stage, int replicas) {
        return "{stage: %d, replicas: %d, %s}".formatted(stage, replicas, fields);
    }
}
