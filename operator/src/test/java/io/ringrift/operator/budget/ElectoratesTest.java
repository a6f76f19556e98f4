package io.ringrift.operator.budget;

import static io.ringrift.operator.observation.Reports.healthy;
import static io.ringrift.operator.observation.Reports.peer;
import static io.ringrift.operator.observation.Reports.three;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.Fault;
import io.ringrift.operator.observation.Reports;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group that has let demo-0 go, whose disk went with its pod. */
class ElectoratesTest {
    @Test
    void aVoterThatWasLetGoIsMissedWhereItHadNoVolume() {
        assertThat(electors("{stage: 4, replicas: 3}")).containsExactlyInAnyOrder("demo-0", "demo-1", "demo-2");
        assertThat(electors("{stage: 4, replicas: 3, storage: {size: 1Gi}}")).containsExactly("demo-1", "demo-2");
    }

    @Test
    void aVoterThatHasTheLogButNoVoteYetIsAbsent() {
        var electorate = Electorates.of(Clusters.model("{stage: 4, replicas: 3}"), true, seen(), String::compareTo);
        assertThat(electorate.absent()).containsExactly("demo-0");
    }

    @ParameterizedTest
    @CsvSource({
        "'', demo-0 demo-1 demo-2, 2",
        "0>1 0>2 1>0 2>0, demo-1 demo-2, 2",
        "0>2 2>0, demo-0 demo-1, 2",
        "0>1 0>2 1>0 1>2 2>0 2>1, demo-0 demo-1 demo-2, 3"
    })
    void theBudgetCountsOnlyVotersThatReachEachOther(String blocked, String selected, int stay) {
        for (String spec : List.of("{stage: 4, replicas: 3}", "{stage: 4, replicas: 3, storage: {size: 1Gi}}")) {
            var model = Clusters.model(spec);
            var electorate = Electorates.of(model, true, Reports.blocked(blocked.split(" ")), String::compareTo);
            var budget = DesiredPodDisruptionBudget.spec(model.selector(), electorate)
                    .orElseThrow();
            assertThat(budget.getSelector().getMatchExpressions().getFirst().getValues())
                    .containsExactly(selected.split(" "));
            assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(stay);
            assertThat(DrainHold.NONE.kept(electorate)).containsExactlyInAnyOrder(selected.split(" "));
        }
    }

    @Test
    void theBudgetDoesNotCountAReadyVoterWhoseDiskRefuses() {
        var running = peer("demo-1", 3, "demo-0", "demo-1", "demo-2").withAppliedIndex(OptionalLong.of(7));
        var seen = three(
                Reports.withRaft(healthy("demo-0", 1, "demo-1", 4), running.withAppliedIndex(OptionalLong.empty()))
                        .withFaults(List.of(new Fault("slow-disk", "demo-0", "Full."))),
                Reports.withRaft(healthy("demo-1", 1, "demo-1", 4), running),
                Reports.withRaft(healthy("demo-2", 1, "demo-1", 4), running));
        var model = Clusters.model("{stage: 4, replicas: 3, storage: {size: 1Gi}}");

        var budget = DesiredPodDisruptionBudget.spec(
                        model.selector(), Electorates.of(model, true, seen, String::compareTo))
                .orElseThrow();

        assertThat(budget.getSelector().getMatchExpressions().getFirst().getValues())
                .containsExactly("demo-1", "demo-2");
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(2);
    }

    private static List<String> electors(String spec) {
        return Electorates.of(Clusters.model(spec), true, seen(), String::compareTo)
                .electors();
    }

    private static ClusterObservation seen() {
        var peer = peer("demo-1", 3, "demo-1", "demo-2").withAppliedIndex(OptionalLong.of(7));
        return three(List.of("demo-0", "demo-1", "demo-2").stream()
                .map(node -> healthy(node, 1, "demo-1", 4)
                        .with()
                        .raft(Optional.of(peer))
                        .build())
                .toArray(AgentReport[]::new));
    }
}
