package io.ringrift.operator.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Release;
import io.ringrift.operator.rollout.HookVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrillPlannerTest {
    private DrilledCluster demo = new DrilledCluster("{stage: 4, replicas: 3, rollout: {returnWithin: 0s}}");

    @ParameterizedTest
    @CsvSource({"4,0,true", "4,3,false", "3,2,true", "2,1,false", "1,0,false"})
    void aRollbackGoesDownAndComesBackWithItsSoak(int stage, int to, boolean stopsQueue) {
        demo = new DrilledCluster("{stage: " + stage + ", replicas: 3, rollout: {returnWithin: 0s}}");
        String soak = demo.cluster.getStatus().rollout().healthySince();
        demo.request("rollback to=" + to);
        demo.until(() -> demo.stage() == to);
        assertThat(demo.plan.decision().phase()).isEqualTo(Phase.VERIFYING);
        demo.finish();
        demo.pass(5);

        DrillStatus drill = demo.drills().rollback();
        assertThat(drill.phase()).isEqualTo("Passed");
        assertThat(milestones(drill))
                .startsWith("Switched", "OneLeader", "Healthy", "ReturnStarted")
                .endsWith("StageBack");
        assertThat(milestones(drill).contains("QueueBack")).isEqualTo(stopsQueue);
        assertThat(demo.stage()).isEqualTo(stage);
        assertThat(demo.cluster.getStatus().rollout().healthySince()).isEqualTo(soak);
        assertThat(demo.events).containsExactly("DrillStarted", "DrillPassed");
    }

    @Test
    void aRollbackDrillSaysHowLongTheLeaderWasInterrupted() {
        demo.request("rollback to=2");
        demo.until(() -> demo.stage() == 2);
        demo.probes = demo.probes.withInterrupted(Optional.of(Duration.ofMillis(40)));
        demo.finish();

        assertThat(demo.drills().rollback().leaderInterruptedSeconds()).isEqualTo(0.04);
        assertThat(demo.drills().rollback().message()).endsWith("interrupted for 0.04 s: demo-0 still leads.");
    }

    @Test
    void anOperatorThatIsAwayForAnHourAtAnyMomentStrandsNothing() {
        for (int second = 0; second < 75; second++) {
            demo.request("rollback to=0");
            demo.pass(second);
            demo.now = demo.now.plus(Duration.ofHours(1));
            demo.restartOperator();
            demo.finish();
            assertThat(demo.drills().rollback().phase())
                    .as("after %d s", second)
                    .isEqualTo("Passed");
            assertThat(demo.stage()).isEqualTo(4);
        }
    }

    @Test
    void aLowerStageInTheSpecEndsItAtOnce() {
        demo.request("rollback to=3");
        demo.pass(3);
        demo.cluster.setSpec(Clusters.cluster("{stage: 1, replicas: 3}").getSpec());
        demo.pass(1);
        assertThat(demo.plan.decision().assignment().decidingStage()).isEqualTo(1);
        assertThat(demo.drills().rollback().message()).contains("spec.stage was lowered to 1");
    }

    @Test
    void aReturnThatFailsIsAFailedRolloutAndSaysWhy() {
        demo.request("rollback to=0");
        demo.until(() -> demo.plan.decision().message().contains("stage 1 for all agents"));
        demo.fallbacks = List.of("UDP is blocked");
        demo.finish();
        assertThat(demo.drills().rollback().phase()).isEqualTo("Failed");
        assertThat(demo.drills().rollback().message()).contains("UDP is blocked");
        assertThat(demo.cluster.getStatus().rollout().failure()).contains("UDP is blocked");
    }

    @Test
    void aLowerStageThatDoesNotWorkFailsItAndTheClusterStillReturns() {
        demo.request("rollback to=2");
        demo.fallbacks = List.of("SWIM is silent");
        demo.until(() -> demo.drills().rollback().phase().equals("Returning"));
        demo.fallbacks = List.of();
        demo.finish();
        assertThat(demo.drills().rollback().message()).contains("stage 2 was not healthy", "SWIM is silent");
        assertThat(demo.stage()).isEqualTo(4);
    }

    @Test
    void theGateHookIsAskedBeforeTheWayDownAndNotOnTheWayBack() {
        demo.verdict = Optional.of(HookVerdict.UNASKED);
        demo.request("rollback to=0");
        demo.verdict = demo.plan.question().map(asked -> new HookVerdict(asked, Optional.of("ci answered 503")));
        demo.pass(1);
        assertThat(demo.drills().refusal()).contains("ci answered 503");

        demo.request("rollback to=0");
        demo.verdict = demo.plan.question().map(asked -> new HookVerdict(asked, Optional.empty()));
        demo.pass(1);
        demo.finish();
        assertThat(demo.drills().rollback().phase()).isEqualTo("Passed");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void aFailoverEndsWhenTheCrashedAgentIsBack(int stage) {
        demo = new DrilledCluster("{stage: " + stage + ", replicas: 3}");
        demo.request("failover");
        demo.pass(10);
        assertThat(demo.drills().running()).isPresent();
        demo.down.clear();
        demo.finish();

        DrillStatus drill = demo.drills().failover();
        assertThat(drill.message()).startsWith("demo-1 took over from demo-0");
        assertThat(drill.times()).startsWith(new DrillStatus.Time("NewLeader", 0.3));
        assertThat(milestones(drill).contains("QueueBack")).isEqualTo(stage == 4);
        assertThat(demo.crashes).containsExactly("demo-0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aRestartedOperatorCrashesNoSecondAgent(int seconds) {
        demo.request("failover");
        demo.pass(seconds);
        demo.restartOperator();
        demo.pass(5);
        demo.down.clear();
        demo.finish();
        assertThat(demo.drills().failover().phase()).isEqualTo("Passed");
        assertThat(demo.drills().failover().operatorRestarted()).isTrue();
        assertThat(demo.crashes).hasSize(1);
    }

    @Test
    void nobodyCrashesIfAVoterHasGoneSinceTheRequest() {
        demo.request("failover");
        demo.down.add("demo-2");
        demo.finish();
        assertThat(demo.drills().failover().message()).contains("did not crash", "demo-2");
        assertThat(demo.crashes).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {stage: 0, replicas: 3}                           | rollback to=0 | no stage below 0
            {stage: 2, replicas: 3}                           | rollback to=3 | it must be 0 to 1
            {stage: 4, replicas: 3, consensus: {mode: raft}}  | rollback to=2 | nothing would be tested
            {stage: 4, replicas: 2}                           | failover      | at least 3 voters
            {stage: 4, replicas: 3}                           | fire          | valid forms are "rollback to=STAGE
            """)
    void aDrillThatMakesNoSenseIsRefused(String spec, String request, String why) {
        demo = new DrilledCluster(spec);
        demo.request(request);
        demo.pass(3);
        assertThat(demo.drills().refusal()).contains(why);
        assertThat(demo.events).containsExactly("DrillRefused");
    }

    @Test
    void anUnhealthyClusterIsRefusedAndTheRequestDoesNotWaitForIt() {
        demo.down.add("demo-2");
        demo.request("rollback to=0");
        demo.down.clear();
        demo.pass(10);
        assertThat(demo.drills().refusal()).contains("not healthy", "demo-2");
        assertThat(demo.drills().rollback()).isNull();
    }

    @Test
    void agentsThatAreTooOldAreNotDrilled() {
        demo.release = new Release(0, 6, 0);
        demo.request("rollback to=0");
        assertThat(demo.drills().refusal()).contains("0.6.0", "spec.agent.image");
    }

    @Test
    void aClusterThatIsTooLargeForBullyIsRefused() {
        demo.cluster.setStatus(demo.cluster
                .getStatus()
                .withConditions(List.of(new ConditionBuilder()
                        .withType("SizeFitsAllStages")
                        .withStatus("False")
                        .withMessage("Too many.")
                        .build())));
        demo.request("rollback to=2");
        assertThat(demo.drills().refusal()).endsWith("SizeFitsAllStages is False: Too many.");
    }

    @Test
    void aRestoredOldOrRepeatedRequestStartsNothing() {
        String uid = demo.cluster.getMetadata().getUid();
        demo.annotate("failover uid=other at=" + demo.now);
        assertThat(demo.drills().refusal()).contains("another resource");
        demo.annotate("failover uid=" + uid + " at=" + demo.now.minus(Duration.ofHours(1)));
        assertThat(demo.drills().refusal()).contains("more than 5 minutes");

        demo.request("rollback to=3");
        String first = demo.drills().request();
        demo.request("failover");
        assertThat(demo.drills().refusal()).contains("another drill is in progress");
        demo.finish();
        demo.annotate(first);
        assertThat(demo.drills().refusal()).contains("not newer");
        assertThat(demo.events).containsOnlyOnce("DrillStarted");
    }

    private static List<String> milestones(DrillStatus drill) {
        return drill.times().stream().map(DrillStatus.Time::until).toList();
    }
}
