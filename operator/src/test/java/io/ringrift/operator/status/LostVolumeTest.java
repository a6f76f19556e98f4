package io.ringrift.operator.status;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.SuspensionStatusBuilder;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.Reports;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostVolumeTest {
    private static final String CONFLICT = "2 node(s) had volume node affinity conflict";
    private static final String CLAIM = "ringrift-data-demo-2";

    private final RingRiftCluster cluster = Clusters.cluster("{stage: 4}");
    private List<AgentReport> others = Reports.blocked().reports().subList(0, 2);

    @ParameterizedTest
    @ValueSource(
            strings = {
                CONFLICT,
                "2 node(s) didn't match PersistentVolume's node affinity",
                "nodeinfo not found for node name",
                "0/2 nodes are available: preemption: not helpful"
            })
    void namesTheClaimAndThePod(String scheduler) {
        assertThat(advice(true, scheduler, CLAIM))
                .containsSubsequence(
                        "make room", "gone for good", "kubectl delete pvc", CLAIM, "kubectl delete pod", " demo-2")
                .doesNotContain("your own data");
    }

    @Test
    void aPodThatOnlyLacksRoomGetsNoSuchAdvice() {
        assertThat(advice(true, "0/3 nodes are available: 3 Insufficient cpu", CLAIM))
                .isEmpty();
    }

    @Test
    void withoutAMajorityThatHasTheLogTheClaimStays() {
        others = List.of(Reports.withRaft(others.getFirst(), Reports.peer("demo-1", 3)), others.getLast());
        assertThat(advice(true, CONFLICT, CLAIM)).contains("Keep its claim").doesNotContain("kubectl");
    }

    @Test
    void withoutRaftOnlyASuspendedCopyKeepsTheClaim() {
        others = List.of(Reports.healthy("demo-0", 1, "demo-0", 1));
        assertThat(advice(false, CONFLICT, CLAIM)).contains("kubectl delete pvc");

        cluster.setStatus(cluster.knownStatus()
                .withSuspension(SuspensionStatusBuilder.builder()
                        .copies(List.of(new SuspensionStatus.Copy("demo-2", null)))
                        .build()));
        assertThat(advice(false, CONFLICT, CLAIM)).contains("Keep its claim");
    }

    @Test
    void warnsOfTheOwnersDataAndGuessesNoClaim() {
        assertThat(advice(true, CONFLICT, "data-demo-2")).contains("your own data", "kubectl delete pvc");
        assertThat(advice(true, CONFLICT, CLAIM, "data-demo-2"))
                .contains("your own data", CLAIM)
                .doesNotContain("delete pvc");
        assertThat(advice(true, CONFLICT, "shared")).doesNotContain("delete pvc");
    }

    private String advice(boolean raftDecides, String scheduler, String... claims) {
        String volumes = Stream.of(claims)
                .map("{persistentVolumeClaim: {claimName: %s}}"::formatted)
                .collect(joining(", "));
        Pod pending = Serialization.unmarshal("""
                metadata: {name: demo-2, creationTimestamp: "2026-01-01T00:00:00Z"}
                spec: {volumes: [%s]}
                status: {conditions: [{type: PodScheduled, status: "False", message: "%s"}]}
                """.formatted(volumes, scheduler), Pod.class);
        ClusterObservation seen = Reports.three(others.toArray(AgentReport[]::new));
        var pods = new HashMap<>(seen.pods());
        pods.put("demo-2", PodObservation.of(pending));
        return LostVolume.advice(cluster, new ClusterObservation(seen.members(), pods, seen.replies()), raftDecides)
                .orElse("");
    }
}
