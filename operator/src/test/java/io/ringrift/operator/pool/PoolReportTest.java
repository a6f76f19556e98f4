package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.metrics.PoolMetrics;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.QueueLoad;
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
    private static final PoolGoal GOAL =
            PoolGoal.of(new Sizing(List.of("train"), 0, 1, 1, Duration.ZERO), "a", Optional.empty());
    private static final QueueLoad WAITING =
            new QueueLoad.Read(new QueueLoad.Demand(3, 0, 0), Map.of(), Map.of(), Set.of());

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
                        "Wants 1 pod for 3 claimable and 0 held work items; max allows no more.",
                        null));
    }

    /** Updates the pool's status, and returns the warning that is due. */
    private Optional<Transition> report(int second, State state, Optional<String> trouble) {
        Instant now = START.plusSeconds(second);
        List<PoolPod> pods = List.of(new PoolPod("p", state, "a", START, Instant.MAX, trouble));
        ScalePlan plan = Scaler.plan(GOAL, pods, WAITING, memory, now);
        memory = plan.memory();
        RingRiftPoolStatus before = pool.knownStatus();
        pool.setStatus(
                new PoolReport(pool, GOAL, pods, WAITING, plan, Optional.empty(), 0, List.of(), now).status(before));
        return PoolReport.warning(before, pool.getStatus());
    }
}
