package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.metrics.PoolMetrics;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.page.PoolBrief;
import io.ringrift.operator.pool.PoolPod.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PoolReportTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private PoolGoal goal = PoolGoal.of(new Sizing(List.of("train"), 0, 1, 1, Duration.ZERO), "a", Optional.empty());
    private QueueObservation queue = new QueueObservation.Read(new Demand(3, 0, 0), Map.of(), Map.of(), Set.of());

    private final RingRiftPool pool = Serialization.unmarshal(
            "metadata: {namespace: games, name: gpu, generation: 1}\nspec: {cluster: demo}", RingRiftPool.class);
    private ScalerMemory memory = ScalerMemory.of(pool.knownStatus());

    @Test
    void aPodThatCannotBeScheduledIsExplainedOnceAndInTheSchedulersWords() {
        assertThat(report(0, State.UNSCHEDULED, Optional.of("not scheduled: Insufficient gpu")))
                .contains(
                        new Transition(true, "Unschedulable", "1 pod cannot run. p: not scheduled: Insufficient gpu"));
        RingRiftPoolStatus first = pool.getStatus();

        assertThat(report(60, State.UNSCHEDULED, Optional.of("not scheduled: Insufficient gpu")))
                .isEmpty();
        assertThat(pool.getStatus()).isEqualTo(first);
    }

    @Test
    void isRolledOutOnceItsPodsRun() {
        report(0, State.UNSCHEDULED, Optional.of("not scheduled: Insufficient gpu"));
        assertThat(pool.getStatus().conditions())
                .anyMatch(now ->
                        now.getType().equals("RolledOut") && now.getStatus().equals("False"));
        report(1, State.READY, Optional.empty());
        assertThat(pool.getStatus().conditions())
                .anyMatch(now ->
                        now.getType().equals("RolledOut") && now.getStatus().equals("True"));
    }

    @Test
    void aPodThatNeverClaimsIsExplainedAfterHalfAMinute() {
        assertThat(report(0, State.READY, Optional.empty())).isEmpty();
        assertThat(report(29, State.READY, Optional.empty())).isEmpty();
        assertThat(report(30, State.READY, Optional.empty()).orElseThrow().message())
                .endsWith("asks for train.");
    }

    @Test
    void metricsAndPageShowTheSizeAndTheDecision() {
        report(0, State.READY, Optional.empty());

        assertThat(new PoolMetrics(() -> List.of(pool)).collect().stream().flatMap(family -> family.samples.stream()))
                .extracting(sample -> sample.name + sample.labelValues + sample.value)
                .contains(
                        "ringrift_cluster_pool_pods[games, demo, gpu, idle]1.0",
                        "ringrift_cluster_pool_decision[games, demo, gpu, AtMax]1.0");
        assertThat(PoolBrief.of(Clusters.cluster(""), List.of(pool)))
                .containsExactly(new PoolBrief(
                        "gpu",
                        1,
                        1,
                        0,
                        1,
                        "Desired size is 1 pod for 3 claimable and 0 held work items; limited by scaling.max.",
                        null));
    }

    @Test
    void aPoolBelowItsSizeNeverSaysThatNothingIsWrong() {
        report(0, State.STARTING, Optional.empty());
        assertThat(degraded()).isEqualTo("Unknown ScalingUp: 0 of 1 pod are ready.");
        report(301, State.STARTING, Optional.empty());
        assertThat(degraded()).startsWith("True PodsNotReady").contains("p is not ready");
        report(302, State.READY, Optional.empty());
        assertThat(degraded()).isEqualTo("False AsExpected: No problems detected.");
    }

    @Test
    void aPodThatKeepsThePoolAtItsMaximumIsNamedWithTheCommand() {
        PoolPod terminating = pod(State.READY, Optional.empty()).leavingAt(START.plusSeconds(30));
        report(10, List.of(terminating));
        assertThat(degraded()).startsWith("Unknown ScalingUp").contains("p counts against max");
        report(60, List.of(terminating));
        assertThat(degraded()).startsWith("True PodsTerminating").endsWith("kubectl delete pod -n games p --force");
        report(61, List.of(terminating.withLost(true)));
        assertThat(degraded()).startsWith("True PodLost").endsWith("kubectl delete pod -n games p --force");
    }

    @Test
    void anUnreadableQueueIsNoProofOfHealthAndTroubleAfterAMinute() {
        queue = new QueueObservation.Unreadable("it waits until a backup is restored");
        report(0, State.READY, Optional.empty());
        assertThat(degraded()).startsWith("Unknown QueueUnreadable");
        report(61, State.READY, Optional.empty());
        assertThat(degraded()).startsWith("True QueueUnreadable");
    }

    @Test
    void anItemThatWaitsBelowTheMaximumBlamesWorkPerPod() {
        goal = PoolGoal.of(new Sizing(List.of("train"), 0, 3, 2, Duration.ZERO), "a", Optional.empty());
        queue = ScalerTest.queue(1, "p");
        report(10, State.READY, Optional.empty());
        assertThat(report(40, State.READY, Optional.empty()).orElseThrow().message())
                .contains("runs 1 of 2 items", "workPerPod");
    }

    @Test
    void aFailedPassShowsInTheStatusAndTheMetrics() {
        report(0, State.READY, Optional.empty());
        pool.setStatus(PoolReport.failed(pool, pool.getStatus(), new Reason("ReconcileFailed", "No."), START));
        assertThat(degraded()).isEqualTo("True ReconcileFailed: No.");
        assertThat(new PoolMetrics(() -> List.of(pool)).collect().stream().flatMap(family -> family.samples.stream()))
                .anyMatch(sample -> sample.name.equals("ringrift_cluster_pool_degraded") && sample.value == 1);
    }

    @Test
    void withReadyAtMinAReleaseWaitsForItsFirstPodButNotForANodeOrLaterGrowth() {
        pool.setSpec(Serialization.unmarshal("scaling: {readyAtMin: true}", RingRiftPoolSpec.class));
        report(0, State.STARTING, Optional.empty());
        assertThat(trueConditions()).contains("Reconciling").doesNotContain("Ready");

        report(1, State.UNSCHEDULED, Optional.of("not scheduled: Insufficient gpu"));
        assertThat(trueConditions()).contains("Ready", "Degraded").doesNotContain("Reconciling", "RolledOut");

        report(2, State.STARTING, Optional.empty());
        assertThat(trueConditions()).contains("Ready").doesNotContain("Reconciling", "RolledOut");
    }

    private List<String> trueConditions() {
        return pool.getStatus().conditions().stream()
                .filter(condition -> condition.getStatus().equals("True"))
                .map(Condition::getType)
                .toList();
    }

    private String degraded() {
        return pool.getStatus().conditions().stream()
                .filter(condition -> condition.getType().equals("Degraded"))
                .map(condition -> condition.getStatus() + " " + condition.getReason() + ": " + condition.getMessage())
                .findFirst()
                .orElseThrow();
    }

    private static PoolPod pod(State state, Optional<String> trouble) {
        return new PoolPod("p", state, "a", START, Instant.MAX, trouble);
    }

    private Optional<Transition> report(int second, State state, Optional<String> trouble) {
        return report(second, List.of(pod(state, trouble)));
    }

    /** Updates the pool's status, and returns the warning that is due. */
    private Optional<Transition> report(int second, List<PoolPod> pods) {
        Instant now = START.plusSeconds(second);
        ScalePlan plan = Scaler.plan(goal, pods, queue, memory, now);
        memory = plan.memory();
        RingRiftPoolStatus before = pool.knownStatus();
        pool.setStatus(
                new PoolReport(pool, goal, pods, queue, plan, Optional.empty(), Optional.empty(), 0, List.of(), now)
                        .status(before));
        return PoolReport.warning(before, pool.getStatus());
    }
}
