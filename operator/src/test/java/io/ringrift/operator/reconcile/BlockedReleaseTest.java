package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.status.ClusterHealth;
import io.ringrift.operator.status.Health.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Helm is told of a release while three pods without volumes hold a suspended state. */
class BlockedReleaseTest {
    private static final int FIVE_MINUTES = 60;

    private final SimulatedOperator operator = new SimulatedOperator(spec("stage: 4", "v1"));

    BlockedReleaseTest() {
        operator.until(operator::isSettled);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stage: 0", "stage: 4, consensus: {mode: bully}"})
    void itFailsButNotWithinFiveMinutesOfTheRollback(String rollback) {
        operator.edit(spec(rollback, "v2"));
        assertThat(states(FIVE_MINUTES)).doesNotContain(State.FAILED);
        assertThat(ClusterHealth.recheck(operator.status(), operator.world.now)).contains(Duration.ofSeconds(5));

        assertThat(states(5)).endsWith(State.FAILED);
        assertThat(operator.health.get().reason()).isEqualTo("PodsBlocked");
        assertThat(operator.health.get().message()).contains("spec.consensus.shadow", "spec.ephemeralState");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stage: 4", "stage: 0, consensus: {shadow: true}"})
    void aReleaseThatEndsTheWaitSucceeds(String wayOut) {
        rollBack();

        operator.edit(spec(wayOut, "v2"));

        assertThat(states(FIVE_MINUTES)).doesNotContain(State.FAILED).endsWith(State.COMPLETE);
    }

    @Test
    void aNewAgentSucceedsBecauseItIsUpdatedInPlace() {
        operator.acceptsAnyImage = true;
        rollBack();

        for (String image : List.of("repaired", "better")) {
            operator.edit(spec("stage: 0, agent: {image: " + image + "}", "v1"));
            assertThat(states(20)).doesNotContain(State.FAILED).endsWith(State.WAITING);
            assertThat(operator.world.images()).containsOnly(image);
        }

        operator.edit(spec("stage: 0, agent: {image: better}", "v2"));
        assertThat(states(2)).containsOnly(State.FAILED);
    }

    private void rollBack() {
        operator.edit(spec("stage: 0", "v1"));
        assertThat(states(FIVE_MINUTES + 5)).endsWith(State.COMPLETE);
    }

    private List<State> states(int steps) {
        List<State> states = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            operator.step();
            states.add(operator.health.get().state());
        }
        return states;
    }

    private static String spec(String fields, String image) {
        return "{%s, rollout: {soak: 0s, verify: 1s}, template: {spec: {containers: [{name: w, image: %s}]}}}"
                .formatted(fields, image);
    }
}
