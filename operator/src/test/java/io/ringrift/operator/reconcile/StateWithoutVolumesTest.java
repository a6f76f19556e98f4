package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster stores data only on volumes, or with its owner's consent. */
class StateWithoutVolumesTest {
    private static final String NEW_AGENT = "agent: {image: newer}";

    private SimulatedOperator operator;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 3                                 | refused
            ephemeralState: false                       | refused
            workloadRef: {name: demo}                   | refused
            storage: {size: 4Gi}                        | volume
            workloadRef: {name: demo, stateVolume: own} | volume
            ephemeralState: true                        | ephemeral
            """)
    void theAgentsAreToldWhereTheyMayStore(String fields, String storage) {
        var model = Clusters.model("{stage: 4, " + fields + "}");

        assertThat(RuntimeConfig.keysAt(model, model.spec().modesAt(4), List.of())
                        .get("RINGRIFT_STATE_STORAGE"))
                .isEqualTo(storage);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 3               | spec.storage
            workloadRef: {name: demo} | spec.workloadRef.stateVolume
            """)
    void theOwnerOfAStateWithoutVolumesIsToldTheWaysOut(String workload, String volumeField) {
        run(workload, true);

        assertThat(operator.condition("DataDurable").getReason()).isEqualTo("NoStorage");
        assertThat(operator.condition("DataDurable").getMessage()).contains(volumeField, "spec.ephemeralState");

        operator.edit(spec(4, workload + ", ephemeralState: true, " + NEW_AGENT));
        awaitNewAgents();
        assertThat(operator.condition("DataDurable").getReason()).isEqualTo("Ephemeral");
        assertThat(operator.world.logs).hasSize(3);
    }

    @Test
    void aClusterThatStoresNothingGetsNewAgentsAtOnce() {
        run("replicas: 3", false);

        operator.edit(spec(4, NEW_AGENT));

        awaitNewAgents();
        assertThat(operator.condition("DataDurable").getReason()).isEqualTo("NoVolumes");
        assertThat(operator.condition("DataDurable").getMessage()).contains("spec.storage", "spec.ephemeralState");
    }

    @Test
    void anEphemeralStateHoldsNeitherItsOnlyVoterNorAStop() {
        run("replicas: 1, ephemeralState: true", true);

        operator.edit(spec(4, "replicas: 1, ephemeralState: true, " + NEW_AGENT));
        awaitNewAgents();
        operator.edit(spec(4, "replicas: 0, ephemeralState: true, " + NEW_AGENT));
        operator.until(operator.world.pods::isEmpty);

        assertThat(operator.events).doesNotContain("StopBlocked");
    }

    private void run(String fields, boolean written) {
        operator = new SimulatedOperator(spec(4, fields));
        operator.world.written = written;
        operator.until(operator::isSettled);
        operator.steps(3);
    }

    private void awaitNewAgents() {
        operator.until(
                () -> operator.isSettled() && operator.world.images().stream().allMatch("newer"::equals));
    }

    private static String spec(int stage, String fields) {
        return "{stage: %d, rollout: {soak: 0s, verify: 1s}, %s}".formatted(stage, fields);
    }
}
