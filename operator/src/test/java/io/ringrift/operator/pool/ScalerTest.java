package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod.State;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.pool.ScalePlan.Drain;
import io.ringrift.operator.pool.ScalePlan.Removal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScalerTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final QueueObservation UNREADABLE = new QueueObservation.Unreadable("no leader");

    private final List<PoolPod> pods = new ArrayList<>();
    private PoolGoal goal = goal(0, 4, 1, "a");
    private ScalerMemory memory =
            ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());

    @Test
    void claimableAndHeldWorkDecideTheSizeWithinTheBounds() {
        goal = goal(1, 4, 2, "a");
        assertThat(at(0, queue(0)).create()).isEqualTo(1);
        add(State.READY, "p");
        add(State.UNSCHEDULED, "q");
        assertThat(at(1, queue(4, "p")).create()).isEqualTo(1);
        assertThat(at(2, queue(100, "p")).create()).isEqualTo(2);
    }

    @Test
    void terminatingPodsCountAgainstTheMaximumUntilTheyAreLongOverdue() {
        add(State.READY, "p", "q", "r", "s");
        pods.replaceAll(pod -> pod.leavingAt(START));
        assertThat(at(60, queue(9)).create()).isZero();
        assertThat(at(301, queue(9)).create()).isEqualTo(4);
    }

    @Test
    void idlePodsGoAfterIdleForAndTheClockStandsStillWithoutAQueue() {
        add(State.READY, "p", "q", "r");
        at(0, queue(0, "q"));
        assertThat(at(59, queue(0, "q")).remove()).isEmpty();
        assertThat(at(100, UNREADABLE).remove()).isEmpty();
        assertThat(at(200, new QueueObservation.Off()).remove()).isEmpty();
        assertThat(at(300, queue(0, "q")).remove()).isEmpty();
        assertThat(at(301, queue(0, "q")).remove())
                .containsExactly(new Removal("p", Cause.IDLE, true), new Removal("r", Cause.IDLE, true));
    }

    @Test
    void podsThatCannotStartOrNeverClaimStayWhileWorkWaits() {
        add(State.UNSCHEDULED, "p");
        add(State.STARTING, "q");
        add(State.READY, "r");
        at(0, queue(3));
        ScalePlan plan = at(3_600, queue(3));
        assertThat(plan.create()).isZero();
        assertThat(plan.remove()).isEmpty();
        assertThat(plan.memory().starved()).containsOnlyKeys("r");
    }

    @Test
    void workThatFinishesBetweenTwoReadingsKeepsAPod() {
        add(State.READY, "p");
        for (int second = 0; second < 200; second++) {
            var queue = new QueueObservation.Read(new Demand(0, 0, second), Map.of(), Map.of(), Set.of());
            assertThat(at(second, queue).remove()).isEmpty();
        }
    }

    @Test
    void aCordonedPodDoesNotCountAsRoomForWaitingWork() {
        goal = goal(0, 4, 8, "a");
        add(State.READY, "p");
        QueueObservation.Read busy = queue(1, "p");
        assertThat(at(0, new QueueObservation.Read(busy.demand(), busy.held(), Map.of(), Set.of("p")))
                        .create())
                .isEqualTo(1);
    }

    @Test
    void aPodOnASilentNodeGetsASubstitute() {
        pods.add(PoolPod.of(Serialization.unmarshal("""
                metadata: {name: p, creationTimestamp: "2026-01-01T00:00:00Z", annotations: {ringrift.io/template: a}}
                spec: {nodeName: spot}
                status: {conditions: [{type: Ready, status: "False"}, {type: ContainersReady, status: "True"}]}
                """, Pod.class)));
        assertThat(at(0, queue(1)).create()).isEqualTo(1);
    }

    @Test
    void aSmallerFixedSizeWaitsForWorkHoweverLongItTakes() {
        goal = PoolGoal.of(Sizing.fixed(0), "a", Optional.of(Duration.ofSeconds(1)));
        add(State.READY, "p", "q");
        assertThat(at(0, queue(0, "q")).remove()).containsExactly(new Removal("p", Cause.ABOVE_MAXIMUM, true));
        pods.removeFirst();
        assertThat(at(86_400, queue(0, "q")).draining()).extracting(Drain::pod).containsExactly("q");
        assertThat(at(86_401, new QueueObservation.Off()).remove()).isEmpty();
    }

    @Test
    void aNewTemplateDrainsHalfOfThePodsUntilTheirDeadline() {
        add(State.READY, "p", "q", "r", "s");
        goal = goal(0, 4, 1, "b");
        QueueObservation busy = queue(0, "p", "q", "r", "s");
        assertThat(at(0, busy).draining()).extracting(Drain::pod).containsExactly("p", "q");
        assertThat(at(599, busy).remove()).isEmpty();
        assertThat(at(600, busy).remove())
                .containsExactly(new Removal("p", Cause.OUTDATED, false), new Removal("q", Cause.OUTDATED, false));
    }

    @Test
    void aTemplateWhosePodsNeverBecomeReadyLeavesHalfOfTheOldOnes() {
        add(State.READY, "p", "q", "r", "s");
        goal = goal(4, 4, 1, "b");
        assertThat(at(0, queue(0)).remove()).hasSize(2);
        pods.subList(0, 2).clear();
        add(State.STARTING, "t", "u");
        assertThat(at(9_999, queue(0)).remove()).isEmpty();
    }

    @Test
    void aDeletedPoolWaitsForItsWorkAlsoWhileTheStageIsDown() {
        goal = PoolGoal.closing(Optional.empty(), START);
        add(State.READY, "p");
        assertThat(at(9_999, queue(5, "p")).remove()).isEmpty();
        assertThat(at(10_000, UNREADABLE).remove()).isEmpty();
        assertThat(at(10_001, new QueueObservation.Off()).remove()).isEmpty();
        assertThat(at(10_002, queue(5)).remove()).containsExactly(new Removal("p", Cause.CLOSING, true));
    }

    @Test
    void withoutAQueueADeletedPoolGoesAtItsDeadlineOrAtOnceIfItWasIdle() {
        add(State.READY, "p");
        goal = PoolGoal.closing(Optional.of(Duration.ofMinutes(1)), START);
        assertThat(at(0, new QueueObservation.Off()).remove()).containsExactly(new Removal("p", Cause.CLOSING, false));
        at(1, queue(0, "p"));
        assertThat(at(59, new QueueObservation.Off()).remove()).isEmpty();
        assertThat(at(60, new QueueObservation.Off()).remove()).containsExactly(new Removal("p", Cause.CLOSING, false));
    }

    @Test
    void aPauseReleasesOutdatedPodsButDoesNotHoldScaling() {
        add(State.READY, "p");
        goal = goal(0, 4, 1, "b");
        QueueObservation.Read busy = queue(1, "p");
        assertThat(at(0, busy).draining()).hasSize(1);

        goal = goal.withPaused(true);
        ScalePlan plan = at(
                9_999,
                new QueueObservation.Read(busy.demand(), busy.held(), Map.of("p", Duration.ofMinutes(1)), Set.of()));
        assertThat(plan.remove()).isEmpty();
        assertThat(plan.release()).containsExactly("p");
        assertThat(plan.create()).isEqualTo(1);

        goal = goal.withPaused(false);
        assertThat(at(10_000, busy).draining().getFirst().deadline()).contains(START.plusSeconds(10_600));
    }

    @Test
    void podsThatVanishWithoutAQueueComeBack() {
        at(0, queue(3));
        assertThat(at(1, new QueueObservation.Off()).create()).isEqualTo(3);
    }

    @Test
    void aLostPodIsReplacedEvenAtTheMaximumAndWhileItTerminates() {
        goal = goal(0, 1, 1, "a");
        add(State.READY, "p");
        pods.replaceAll(pod -> pod.withLost(true));
        ScalePlan plan = at(0, queue(1));
        assertThat(plan.create()).isOne();
        assertThat(plan.remove()).containsExactly(new Removal("p", Cause.LOST, false));

        pods.replaceAll(pod -> pod.leavingAt(START));
        assertThat(at(1, queue(1)).create()).isOne();
        add(State.EXPECTED, "q");
        assertThat(at(2, queue(1)).create()).isZero();
    }

    @Test
    void workThatOthersHoldStartsNoPodButWorkThatWaitsForThemDoes() {
        assertThat(at(0, queue(0, "demo-0", "laptop")).create()).isZero();
        assertThat(at(1, queue(1, "demo-0", "laptop")).create()).isOne();
    }

    @Test
    void workThatOthersFinishKeepsNoPod() {
        add(State.READY, "p");
        Map<String, HeldWork> held = queue(0, "laptop").held();
        at(0, new QueueObservation.Read(new Demand(0, 1, 0), held, Map.of(), Set.of()));
        assertThat(at(60, new QueueObservation.Read(new Demand(0, 1, 50), held, Map.of(), Set.of()))
                        .remove())
                .containsExactly(new Removal("p", Cause.IDLE, true));
    }

    @Test
    void aPodThatRunsMoreThanWorkPerPodKeepsNoIdleOneBesideIt() {
        add(State.READY, "p", "q");
        var both = new QueueObservation.Read(
                new Demand(0, 2, 0), Map.of("p", new HeldWork(2, "j", START)), Map.of(), Set.of());
        at(0, both);
        assertThat(at(60, both).remove()).containsExactly(new Removal("q", Cause.IDLE, true));
    }

    @Test
    void podsThatRanAreReplacedAtOnceAndRejectedOnesEverMoreSlowly() {
        assertThat(lifetimesOfEndedPods(true)).containsOnly(5);
        assertThat(lifetimesOfEndedPods(false)).containsExactly(5, 10, 20, 40, 80, 160, 160);
        add(State.READY, "p");
        at(9_999, queue(1));
        assertThat(memory.rejections()).isZero();
    }

    @Test
    void aCrashLoopingPodIsReplacedOnlyIfItHasWorkedAndHoldsNothing() {
        add(State.STARTING, "worked", "broken");
        pods.replaceAll(pod -> pod.withDetails(pod.details().withCrashLooping(true)));
        assertThat(at(0, queue(1, "worked")).remove()).isEmpty();
        assertThat(at(1, queue(2)).remove()).containsExactly(new Removal("worked", Cause.CRASHING, true));
    }

    @Test
    void podsOnADrainingNodeGoWhenIdleOrAtTheirDeadline() {
        add(State.READY, "busy", "idle", "elsewhere");
        goal = goal.vacating(Map.of("busy", NodeState.DRAINING, "idle", NodeState.DRAINING));
        ScalePlan plan = at(0, queue(0, "busy", "elsewhere"));
        assertThat(plan.remove()).containsExactly(new Removal("idle", Cause.NODE_DRAIN, true));
        assertThat(plan.draining())
                .containsExactly(
                        new Drain("busy", Cause.NODE_DRAIN, Optional.of(START), Optional.of(START.plusSeconds(600))));
        pods.remove(1);
        assertThat(at(599, UNREADABLE).remove()).isEmpty();
        assertThat(at(600, UNREADABLE).remove()).containsExactly(new Removal("busy", Cause.NODE_DRAIN, false));
    }

    @Test
    void aBusyPodOnATerminatingNodeGoesAtOnce() {
        add(State.READY, "p");
        goal = goal.vacating(Map.of("p", NodeState.TERMINATING));
        assertThat(at(0, queue(0, "p")).remove()).containsExactly(new Removal("p", Cause.NODE_DRAIN, false));
    }

    /** Lets seven pods in a row end at once, and returns after how many seconds each was removed. */
    private List<Integer> lifetimesOfEndedPods(boolean ran) {
        List<Integer> lifetimes = new ArrayList<>();
        int second = 0;
        while (lifetimes.size() < 7) {
            int created = second;
            add(State.ENDED, "p");
            pods.replaceAll(pod -> pod.withCreated(START.plusSeconds(created))
                    .withDetails(pod.details().withRan(ran)));
            while (at(second, queue(1)).remove().isEmpty()) {
                second++;
            }
            lifetimes.add(second - created);
            pods.clear();
        }
        return lifetimes;
    }

    private ScalePlan at(int second, QueueObservation queue) {
        ScalePlan plan = Scaler.plan(goal, pods, queue, memory, START.plusSeconds(second));
        memory = plan.memory();
        return plan;
    }

    private void add(State state, String... names) {
        for (String name : names) {
            pods.add(new PoolPod(name, state, goal.template(), START, Instant.MAX, Optional.empty()));
        }
    }

    private static PoolGoal goal(int min, int max, int workPerPod, String template) {
        var sizing = new Sizing(List.of("train"), min, max, workPerPod, Duration.ofMinutes(1));
        return PoolGoal.of(sizing, template, Optional.of(Duration.ofMinutes(10)));
    }

    static QueueObservation.Read queue(int claimable, String... busy) {
        Map<String, HeldWork> held =
                Stream.of(busy).collect(Collectors.toMap(pod -> pod, pod -> new HeldWork(1, "of-" + pod, START)));
        return new QueueObservation.Read(new Demand(claimable, busy.length, 0), held, Map.of(), Set.of());
    }
}
