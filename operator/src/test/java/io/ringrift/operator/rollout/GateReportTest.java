package io.ringrift.operator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.RolloutStatusBuilder;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.rollout.Gate.Name;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GateReportTest {
    private static final List<Gate> PASSING = Stream.of(
                    Name.ONE_LEADER, Name.RAFT_AVAILABLE, Name.VOTERS_CAUGHT_UP, Name.DATA_INTACT)
            .map(Gate::pass)
            .toList();

    @Test
    void aPassIsReportedOnlyIfThoseWhomItConcernsHaveAnswered() {
        assertThat(report(PASSING, true, false, "demo-0", "demo-1", "demo-2").passing())
                .containsExactly("OneLeader", "RaftAvailable", "VotersCaughtUp", "DataIntact");
        assertThat(report(PASSING, true, false, "demo-0", "demo-1").passing())
                .containsExactly("OneLeader", "RaftAvailable", "DataIntact");
        assertThat(report(PASSING, true, false, "demo-1", "demo-2").passing()).doesNotContain("OneLeader");
        assertThat(report(PASSING, true, false, "demo-0").passing()).isEmpty();
    }

    @Test
    void aSilentMemberHasAcknowledgedNothing() {
        List<Gate> gates = List.of(Gate.pass(Name.ACKNOWLEDGED), Gate.pass(Name.MODES));
        assertThat(report(gates, true, false, "demo-0", "demo-1", "demo-2").passing())
                .containsExactly("Acknowledged", "Modes");
        assertThat(report(gates, true, false, "demo-0", "demo-1").passing()).isEmpty();
    }

    @Test
    void lostDataIsNotIntact() {
        assertThat(report(PASSING, true, true, "demo-0", "demo-1", "demo-2").passing())
                .containsExactly("OneLeader", "RaftAvailable", "VotersCaughtUp");
    }

    @Test
    void waitingWithoutAMajorityIsAFailureUnlessTheClusterStarts() {
        List<Gate> waiting = List.of(Gate.wait(Name.ACKNOWLEDGED, "not yet"));
        assertThat(report(waiting, true, false, "demo-0").failing()).containsExactly("Acknowledged");
        assertThat(report(waiting, true, false, "demo-0", "demo-1").failing()).isEmpty();
        assertThat(report(waiting, false, false, "demo-0").failing()).isEmpty();
    }

    private static RolloutStatus report(List<Gate> gates, boolean established, boolean lost, String... answering) {
        Decision decision = DecisionBuilder.builder()
                .assignment(Assignment.everybody(Setting.of(4, List.of("demo-0", "demo-1", "demo-2")), 1))
                .gates(gates)
                .build();
        AgentReport[] reports = Stream.of(answering)
                .map(member -> Reports.healthy(member, 1, "demo-0", 4))
                .toArray(AgentReport[]::new);
        return new GateReport(decision, Reports.three(reports), established, lost)
                .addTo(RolloutStatusBuilder.builder().build());
    }
}
