package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.Reports;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CorrectableFieldsTest {
    private static final PodObservation WORKS = Reports.pod("demo-0");
    private static final PodObservation NEVER_READY = WORKS.withReady(false).withEverReady(false);

    @Test
    void nothingOfAClusterThatWorks() {
        assertThat(fields(Clusters.cluster("{stage: 0, storage: {size: 1Gi}}"), 0, WORKS))
                .isEmpty();
    }

    @Test
    void notPortsInTheLookThatFirstFindsAPodReady() {
        assertThat(fields(Clusters.cluster("{stage: 0}"), 0, WORKS.withAgentRan(false)))
                .isEmpty();
    }

    @Test
    void portsOfOurOwnPodsWhileNoneIsReadyUntilRaftHasRun() {
        RingRiftCluster cluster = Clusters.cluster("{stage: 4}");
        assertThat(fields(cluster, 2, WORKS.withReady(false))).containsExactly("ports");
        assertThat(fields(Clusters.cluster("{stage: 0, workloadRef: {name: demo}}"), 0, NEVER_READY))
                .isEmpty();
        assertThat(fields(cluster, 3, NEVER_READY)).isEmpty();

        cluster.setStatus(
                cluster.knownStatus().withReplicatedState(new ReplicatedStateStatus("1-a", null, null, 0, null)));
        assertThat(fields(cluster, 2, NEVER_READY)).isEmpty();
    }

    private static List<String> fields(RingRiftCluster cluster, int stage, PodObservation pod) {
        var seen = new ClusterObservation(List.of(pod.name()), Map.of(pod.name(), pod), Map.of());
        return CorrectableFields.fields(cluster, stage, seen, Set.of(), false, true);
    }
}
