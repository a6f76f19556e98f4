package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.status.memory.FormerCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All disks are lost: who has to acknowledge that, and what the agents and the user are told until then. */
class AllDisksLostTest {
    private SimulatedOperator operator;

    @Test
    void theLossIsShownAndTheGroupStaysRequiredUntilItIsAcknowledged() {
        String group = start("ephemeralState: false");
        assertThat(required()).as("before the loss").isEqualTo(group);

        loseAllDisks();
        operator.world.now = operator.world.now.plus(Duration.ofDays(2));
        operator.steps(3);

        assertThat(required()).isEqualTo(group);
        assertThat(operator.condition("Degraded").getReason()).isEqualTo("DataLoss");
        assertThat(operator.condition("Degraded").getMessage()).contains("503", RingRiftCluster.LOSS_ACKNOWLEDGED);
        assertThat(operator.condition("Ready").getStatus()).isEqualTo("True");
        assertThat(operator.status().conditions())
                .extracting(Condition::getType)
                .doesNotContain("Stalled", "Reconciling");

        String since = operator.status().replicatedState().lost().since();
        operator.cluster.getMetadata().setAnnotations(Map.of(RingRiftCluster.LOSS_ACKNOWLEDGED, since));
        operator.steps(3);

        assertNothingWaits();
    }

    @Test
    void anEphemeralStateEndsWithAnEvent() {
        start("ephemeralState: true");
        assertThat(required()).isNull();

        loseAllDisks();

        assertNothingWaits();
        assertThat(operator.events).containsOnlyOnce("StateEnded").doesNotContain("DataLoss");
    }

    @Test
    void aResourceThatIsCreatedAnewInheritsNoLoss() {
        start("ephemeralState: false");
        loseAllDisks();

        FormerCluster former =
                FormerCluster.of(operator.cluster, operator.world.now).orElseThrow();
        operator.cluster.setStatus(null);
        operator.cluster.setStatus(former.inherited(operator.cluster));
        operator.until(operator::isSettled);

        assertNothingWaits();
    }

    private String start(String fields) {
        operator = new SimulatedOperator("{stage: 4, replicas: 3, rollout: {soak: 0s, verify: 1s}, " + fields + "}");
        operator.until(() -> operator.isSettled() && operator.status().holdsState());
        return operator.status().replicatedState().group();
    }

    private void loseAllDisks() {
        operator.world.alive().forEach(operator.world::delete);
        operator.world.written = false;
        operator.world.groupId = "1-000000ff";
        operator.until(() -> !operator.status().holdsState() && operator.world.queueIsOn());
        operator.steps(30);
    }

    private void assertNothingWaits() {
        assertThat(required()).isNull();
        assertThat(operator.condition("DataLoss").getStatus()).isEqualTo("False");
        assertThat(operator.condition("Degraded").getStatus()).isEqualTo("False");
    }

    private String required() {
        return operator.documents.base().keys().get("RINGRIFT_RAFT_STATE_REQUIRED");
    }
}
