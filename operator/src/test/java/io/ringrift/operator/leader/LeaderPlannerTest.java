package io.ringrift.operator.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.LeaderNeeds;
import io.ringrift.operator.leader.LeaderPlan.History;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.LeadProgram;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.observation.WorkloadState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderPlannerTest {
    private static final List<String> MEMBERS = List.of("demo-0", "demo-1", "demo-2", "demo-3");
    private static final WorkloadState UP = new WorkloadState(true, true, Optional.empty());
    private static final WorkloadState UNREADY = new WorkloadState(true, false, Optional.empty());

    private final List<String> moves = new ArrayList<>();
    private LeaderNeeds needs = LeaderNeeds.RUNNING_WORKLOAD;
    private History history = History.NONE;
    private String leader = "demo-0";
    private List<String> voters = List.of();
    private Set<String> goingSoon = Set.of();
    private Set<String> leaving = Set.of();
    private BiFunction<String, Integer, String> programs = (pod, at) -> "none";
    private Map<String, Integer> tasks = Map.of();
    private boolean drill;
    private boolean agentsObey = true;
    private int second;
    private Optional<Duration> recheck;

    @Test
    void aWorkloadThatIsDownLosesTheLeadershipAfterTenSecondsAndMayLeadAgain() {
        run(1, (pod, at) -> pod.equals("demo-0") ? WorkloadState.DOWN : UP);
        assertThat(recheck).contains(Duration.ofSeconds(10));
        run(99, (pod, at) -> pod.equals("demo-0") ? WorkloadState.DOWN : UP);
        run(100, (pod, at) -> pod.equals("demo-1") ? WorkloadState.DOWN : UP);

        assertThat(moves).containsExactly("10 demo-1", "110 demo-0");
    }

    @Test
    void aCrashLoopCountsThoughItRunsNowAndThenButSingleCrashesDoNot() {
        run(300, (pod, at) -> pod.equals("demo-0") ? crashing(at, 100, 2) : UP);
        assertThat(moves).isEmpty();

        run(30, (pod, at) -> pod.equals("demo-0") ? crashing(at, 6, 3) : UP);
        assertThat(moves).containsExactly("312 demo-1");
    }

    @Test
    void onlyReadyWorkloadAsksForReadiness() {
        run(60, (pod, at) -> pod.equals("demo-2") ? UP : UNREADY);
        assertThat(moves).isEmpty();

        needs = LeaderNeeds.READY_WORKLOAD;
        run(60, (pod, at) -> pod.equals("demo-2") ? UP : UNREADY);
        assertThat(moves).containsExactly("70 demo-2");
    }

    @Test
    void theLeaderStaysIfAllWorkloadsCrash() {
        run(600, (pod, at) -> crashing(at + 2 * MEMBERS.indexOf(pod), 8, 3, at));
        assertThat(moves).isEmpty();
    }

    @Test
    void whileAllWorkloadsAreDownNothingIsPolledAndTheFirstToRunLeads() {
        run(60, (pod, at) -> WorkloadState.DOWN);
        assertThat(recheck).isEmpty();

        run(1, (pod, at) -> pod.equals("demo-2") ? UP : WorkloadState.DOWN);
        assertThat(moves).containsExactly("60 demo-2");
    }

    @Test
    void movesBackOffIfLeadingIsWhatCrashesTheProgram() {
        run(3_600, (pod, at) -> pod.equals(leader) ? WorkloadState.DOWN : UP);
        assertThat(moves).hasSizeBetween(8, 12);
    }

    @Test
    void aRefusedMoveIsRepeatedLaterWithAnotherSuccessor() {
        agentsObey = false;
        run(45, (pod, at) -> pod.equals("demo-0") ? WorkloadState.DOWN : UP);
        assertThat(moves).containsExactly("10 demo-1", "20 demo-2", "40 demo-1");
    }

    @Test
    void underRaftOnlyAVoterTakesOver() {
        voters = List.of("demo-0", "demo-2", "demo-3");
        run(60, (pod, at) -> pod.equals("demo-1") ? UP : WorkloadState.DOWN);
        run(1, (pod, at) -> pod.equals("demo-1") || pod.equals("demo-3") ? UP : WorkloadState.DOWN);

        assertThat(moves).containsExactly("60 demo-3");
        assertThat(history.lastMove().orElseThrow().byRaft()).isTrue();
    }

    @Test
    void drillsRollsAndDrainsComeFirst() {
        BiFunction<String, Integer, WorkloadState> broken = (pod, at) -> pod.equals("demo-0") ? WorkloadState.DOWN : UP;
        drill = true;
        run(30, broken);
        drill = false;
        leaving = Set.of("demo-0");
        run(30, broken);
        leaving = Set.of("demo-1");
        goingSoon = Set.of("demo-2");
        run(1, broken);

        assertThat(moves).containsExactly("60 demo-3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"asking", "failing"})
    void aCrashingContainerIsExcusedWhileTheAgentFollowsAProgram(String program) {
        programs = (pod, at) -> pod.equals("demo-0") ? program : "asking";
        run(300, (pod, at) -> pod.equals("demo-0") ? crashing(at, 40, 30) : UP);
        assertThat(moves).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "slow", "unclear", "silent"})
    void nothingElseExcusesAContainerThatIsDown(String program) {
        programs = (pod, at) -> program;
        run(100, (pod, at) -> pod.equals("demo-0") ? WorkloadState.DOWN : UP);
        assertThat(moves).containsExactly("10 demo-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "slow", "unclear", "silent", "failing"})
    void aLeaderWhoseContainersRunIsLeftToItsAgent(String program) {
        programs = (pod, at) -> pod.equals("demo-0") ? program : "asking";
        run(100, (pod, at) -> UP);
        assertThat(moves).isEmpty();
    }

    @Test
    void aSuccessorThatAsksIsPreferredThoughAContainerBesideItIsDown() {
        programs = (pod, at) -> Map.of("demo-2", "failing", "demo-3", "asking").getOrDefault(pod, "none");
        run(100, (pod, at) -> pod.equals("demo-0") || pod.equals("demo-3") ? WorkloadState.DOWN : UP);
        assertThat(moves).containsExactly("10 demo-3");
    }

    @Test
    void aFailingProgramWhoseContainerIsDownIsNoSuccessor() {
        programs = (pod, at) -> pod.equals("demo-0") ? "silent" : "failing";
        run(100, (pod, at) -> WorkloadState.DOWN);
        assertThat(moves).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "asking, asking, 1",
        "asking, failing, 0",
        "asking, slow, 0",
        "asking, none, 0",
        "failing, asking, 1",
        "failing, failing, 1",
        "failing, none, 0",
        "slow, none, 1",
        "slow, silent, 0"
    })
    void anUnreadyLeaderMovesOnlyToAPodWhoseAgentWouldNotHandBack(String ofLeader, String ofOthers, int expected) {
        needs = LeaderNeeds.READY_WORKLOAD;
        programs = (pod, at) -> pod.equals("demo-0") ? ofLeader : ofOthers;
        run(60, (pod, at) -> pod.equals("demo-0") ? UNREADY : UP);
        assertThat(moves).hasSize(expected);
    }

    @Test
    void anUnreadyLeaderMovesOnlyToAPodWithAsManyTasks() {
        needs = LeaderNeeds.READY_WORKLOAD;
        programs = (pod, at) -> "asking";
        tasks = Map.of("demo-0", 2, "demo-1", 1, "demo-2", 1, "demo-3", 2);
        run(60, (pod, at) -> pod.equals("demo-0") ? UNREADY : UP);
        assertThat(moves).containsExactly("10 demo-3");
    }

    private static WorkloadState crashing(int at, int period, int down) {
        return crashing(at, period, down, at);
    }

    /** Is down at the beginning of each period. */
    private static WorkloadState crashing(int phase, int period, int down, int at) {
        int upFor = phase % period - down;
        return upFor < 0
                ? WorkloadState.DOWN
                : new WorkloadState(true, true, Optional.of(Instant.ofEpochSecond(at - upFor)));
    }

    private void run(int seconds, BiFunction<String, Integer, WorkloadState> workloads) {
        for (int end = second + seconds; second < end; second++) {
            Map<String, PodObservation> pods = new HashMap<>();
            Map<String, AgentReply> replies = new HashMap<>();
            for (String member : MEMBERS) {
                pods.put(
                        member,
                        Reports.pod(member)
                                .withWorkload(workloads.apply(member, second))
                                .withLeaving(leaving.contains(member)));
                replies.put(member, new AgentReply.Reported(report(member)));
            }
            var seen = new ClusterObservation(MEMBERS, pods, replies);
            LeaderPlan plan = LeaderPlanner.next(
                    new LeaderView(needs, seen, drill, goingSoon, Instant.ofEpochSecond(second)), history);
            history = plan.history();
            recheck = plan.recheck();
            plan.move().ifPresent(move -> {
                moves.add(second + " " + move.to());
                leader = agentsObey ? move.to() : leader;
            });
        }
    }

    private AgentReport report(String member) {
        AgentReport report = Reports.healthy(member, 1, leader, 4)
                .withProgram(LeadProgram.of(programs.apply(member, second)))
                .withLeadTasks(tasks.getOrDefault(member, 0));
        return voters.isEmpty()
                ? report
                : Reports.withRaft(report, Reports.peer(leader, 1, voters.toArray(String[]::new)))
                        .withSource(Optional.of("raft"));
    }
}
