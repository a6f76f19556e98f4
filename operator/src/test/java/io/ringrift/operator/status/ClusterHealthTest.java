package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.ringrift.operator.api.HistoryEntry;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.RolloutStatusBuilder;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.status.Health.Pods;
import io.ringrift.operator.status.Health.State;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final RolloutStatus NO_RECORD =
            RolloutStatusBuilder.builder().build();

    private final RingRiftCluster cluster = Clusters.cluster("");
    private RolloutStatus rollout =
            NO_RECORD.withFailure("a gate").withFailedGeneration(1L).withFailedSince(START.toString());
    private String reason = "RolloutFailed";
    private long generation = 1;
    private Pods pods = Pods.CURRENT;
    private List<HistoryEntry> history = List.of();
    private List<Obstacle> obstacles = List.of();
    private Optional<StatefulSet> adopted = Optional.empty();

    @Test
    void aFailedStageFailsReleasesForFiveMinutesAndStaysInTheColumn() {
        for (RolloutStatus withOrWithoutRollback : List.of(rollout, NO_RECORD)) {
            rollout = withOrWithoutRollback;
            cluster.setStatus(null);
            assertThat(List.of(at(0), at(299), at(300), at(301)))
                    .containsExactly(State.FAILED, State.FAILED, State.WAITING, State.WAITING);
            assertThat(cluster.getStatus().summary().rollout()).isEqualTo("Failed");
        }
    }

    @Test
    void theNextEditIsJudgedByItsPods() {
        for (RolloutStatus withOrWithoutRollback : List.of(rollout, NO_RECORD)) {
            rollout = withOrWithoutRollback;
            cluster.setStatus(null);
            generation = 1;
            pods = Pods.CHANGING;
            assertThat(at(0)).isEqualTo(State.FAILED);
            generation = 2;
            assertThat(at(1)).isEqualTo(State.MOVING);
            pods = Pods.BROKEN;
            assertThat(at(2)).isEqualTo(State.FAILED);
            pods = Pods.CURRENT;
            assertThat(at(3)).isEqualTo(State.WAITING);
        }
    }

    @Test
    void aWriteToTheAdoptedStatefulSetIsANewReleaseUnlessItIsItsStatus() {
        adopted = writtenAfterTheFailure("status");
        assertThat(at(2)).isEqualTo(State.FAILED);
        adopted = writtenAfterTheFailure(null);
        assertThat(at(3)).isEqualTo(State.WAITING);
    }

    @Test
    void anAbortFailsNoRelease() {
        rollout = rollout.withFailedSince(null);
        assertThat(at(0)).isEqualTo(State.WAITING);
    }

    @Test
    void aBlockedPodDoesNotFailTheReleaseThatLowersTheStage() {
        rollout = NO_RECORD;
        reason = "Rolling";
        pods = Pods.BLOCKED;
        history = List.of(new HistoryEntry(3, 4, null, START.toString(), "Succeeded", "StageReached", ""));
        assertThat(List.of(at(1), at(300))).containsExactly(State.WAITING, State.FAILED);
    }

    @Test
    void anOutageIsKnownByItsFlagAndNotByItsWords() {
        rollout = NO_RECORD;
        reason = "TemplateRefused";
        obstacles = List.of(new Obstacle("StatefulSet", "demo", false, "no answer", true));
        assertThat(at(0)).isEqualTo(State.MOVING);
        obstacles = List.of(new Obstacle("StatefulSet", "demo", false, "no answer", false));
        assertThat(at(1)).isEqualTo(State.FAILED);
    }

    private static Optional<StatefulSet> writtenAfterTheFailure(String subresource) {
        return Optional.of(new StatefulSetBuilder()
                .withNewMetadata()
                .addNewManagedField()
                .withSubresource(subresource)
                .withTime(START.plusSeconds(1).toString())
                .endManagedField()
                .endMetadata()
                .build());
    }

    /** Judges the cluster at that second, and records the verdict. */
    private State at(int second) {
        Instant now = START.plusSeconds(second);
        cluster.getMetadata().setGeneration(generation);
        var conditions = new Conditions(List.of(), generation, now);
        conditions.put(RolledOutCondition.TYPE, false, reason, "");
        RingRiftClusterStatus status = RingRiftClusterStatus.UNKNOWN
                .withPhase(Phase.DEGRADED)
                .withRollout(rollout)
                .withHistory(history)
                .withConditions(conditions.list());
        Health health = new ClusterHealth(cluster, status, adopted, now).judge(pods, obstacles, VolumeReport.CURRENT);
        cluster.setStatus(health.addTo(status, cluster, now));
        return health.state();
    }
}
