package io.ringrift.operator.rollout;

import static io.ringrift.operator.rollout.SimulatedAgents.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The way of a new cluster to its first stage. */
class StartTest {
    private static final int AN_HOUR = 3_600;

    private final Script script = new Script();

    StartTest() {
        script.neverRan = true;
        script.soak = Duration.ofHours(24);
        script.target = 4;
        withoutPods(NODES.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void theFirstConfigurationIsTheWantedStageAndItIsVerifiedBriefly(int stage) {
        script.target = stage;
        assertThat(script.step().assignment().base()).isEqualTo(Setting.of(stage, script.voters));
        assertThat(script.last.assignment().switched()).isEmpty();

        withoutPods();
        Instant came = script.now;
        assertThat(script.until(Phase.STABLE).state().lastGoodStage()).isEqualTo(stage);
        assertThat(Duration.between(came, script.now)).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(15));
        assertThat(script.story).containsExactly("StageStarted", "StageReached");
    }

    @Test
    void aHigherStageSoaksOnceTheStartIsOver() {
        withoutPods();
        script.settleAt(2);
        script.target = 4;
        assertThat(script.step().phase()).isEqualTo(Phase.SOAKING);
        assertThat(handedOut()).isEqualTo(2);
    }

    @Test
    void aGateThatFailsTakesItToStageZeroWhereItIsARunningCluster() {
        withoutPods();
        script.agents.fallbacks.put("n-3", "UDP is blocked");
        assertThat(script.until(Phase.DEGRADED).message()).contains("start at stage 4: n-3: UDP is blocked");
        assertThat(handedOut()).isZero();

        script.agents.fallbacks.clear();
        script.specGeneration++;
        script.returnWithin = Duration.ZERO;
        script.untilMessage("stage 2 of 4 not before");
    }

    @Test
    void whileAgentsAreShortOfCpuOnlyTheDeadlineFailsIt() {
        withoutPods();
        script.shortOfCpu = true;
        script.agents.fallbacks.put("n-3", "SWIM is silent");
        pass(300);
        assertThat(handedOut()).isEqualTo(4);

        assertThat(script.until(Phase.DEGRADED).message()).contains("no progress within 600 s");
    }

    @Test
    void withoutAutomaticRollbackOrWhilePausedItStaysUntilTheGatesHold() {
        withoutPods();
        script.agents.fallbacks.put("n-3", "UDP is blocked");
        script.automaticRollback = false;
        script.until(Phase.DEGRADED);
        script.automaticRollback = true;
        script.directive = Directive.PAUSE;
        pass(AN_HOUR);
        assertThat(script.last.phase()).isEqualTo(Phase.PAUSED);
        assertThat(handedOut()).isEqualTo(4);

        script.agents.fallbacks.clear();
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(4);
    }

    @Test
    void aVoterThatIsSlowToComeFailsNothingAndChangesNoRecord() {
        withoutPods("n-1");
        pass(5);
        RolloutState waiting = script.state;
        pass(AN_HOUR);
        assertThat(script.state).isEqualTo(waiting);
        assertThat(script.last.message()).endsWith("Raft needs every voter to begin; n-1: has no pod");

        withoutPods();
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(4);
    }

    @Test
    void whileMembersStillArriveOnlyTheDeadlineFailsIt() {
        withoutPods("n-4");
        script.agents.views.put("n-3", "another");
        pass(590);
        assertThat(handedOut()).isEqualTo(4);
        pass(20);
        assertThat(script.last.message()).contains("no progress within 600 s");
        assertThat(handedOut()).isZero();
    }

    @Test
    void theLastMemberToArriveGetsTheWholeTimeToSettle() {
        withoutPods("n-4");
        script.agents.views.put("n-3", "another");
        pass(300);
        withoutPods();
        pass(40);
        script.agents.views.clear();
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(4);
    }

    @Test
    void aMemberWithoutAVoteThatNeverComesHoldsUpNobody() {
        withoutPods("n-4");
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(4);
    }

    @Test
    void votersThatCannotComeAreReplacedAtOnce() {
        withoutPods("n-2");
        pass(5);
        script.voters = List.of("n-0");
        assertThat(script.until(Phase.STABLE).state().voters()).containsExactly("n-0");
        assertThat(script.story).containsExactly("StageStarted", "StageReached");
    }

    @Test
    void votersOfAGroupThatExistsChangeInTwoPhasesAfterTheStart() {
        withoutPods();
        pass(5);
        withoutPods("n-2");
        script.voters = List.of("n-0");
        assertThat(script.step().assignment().base().voters()).hasSize(3);
        withoutPods();
        assertThat(script.until(Phase.STABLE).state().voters()).containsExactly("n-0");
        assertThat(script.story).containsSubsequence("StageReached", "VotersChanging");
    }

    @Test
    void everyEditOfTheStageIsFollowedAtOnce() {
        for (int stage : List.of(2, 4, 1, 0, 3)) {
            script.target = stage;
            script.step();
            assertThat(handedOut()).isEqualTo(stage);
        }
        withoutPods();
        assertThat(script.until(Phase.STABLE).state().stage()).isEqualTo(3);
    }

    @Test
    void abortEndsIt() {
        script.step();
        script.directive = Directive.ABORT;
        assertThat(script.step().message()).contains("aborted by annotation");
        assertThat(handedOut()).isZero();
    }

    @Test
    void aForeignWorkloadRunsStageZeroUntilItsVotersHaveAgents() {
        script.foreignWorkload = true;
        withoutPods("n-0");
        pass(AN_HOUR);
        assertThat(handedOut()).isZero();
        assertThat(script.last.message()).contains("stage 4 waits", "n-0: has no pod");

        withoutPods();
        pass(20);
        assertThat(script.state.stage()).isEqualTo(4);
    }

    @Test
    void theUsersGateIsAskedFirstAndNoSoakFollowsItsAnswer() {
        withoutPods();
        script.consent = Optional.of(HookVerdict.UNASKED);
        pass(AN_HOUR);
        assertThat(handedOut()).isZero();
        assertThat(script.last.gates()).extracting(Gate::name).contains(Gate.Name.CONSENT);

        script.consent = Optional.of(new HookVerdict(HookVerdict.question(script.state), Optional.empty()));
        pass(20);
        assertThat(script.state.stage()).isEqualTo(4);
    }

    @Test
    void anotherOperatorReadsTheSameStateFromTheStatusAtEveryMoment() {
        for (int second = 0; second < 20; second++) {
            if (second == 3) {
                withoutPods();
            }
            script.step();
            RingRiftClusterStatus status = RingRiftClusterStatus.UNKNOWN
                    .withStage(script.state.stage())
                    .withRollout(RolloutRecord.write(script.last, null, script.now));
            assertThat(RolloutRecord.read(status, 0)).isEqualTo(script.state);
        }
        assertThat(script.state.stage()).isEqualTo(4);
    }

    private void withoutPods(String... members) {
        script.absent = Stream.of(members).collect(Collectors.toMap(member -> member, member -> "has no pod"));
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            script.step();
        }
    }

    private int handedOut() {
        return script.last.assignment().decidingStage();
    }
}
