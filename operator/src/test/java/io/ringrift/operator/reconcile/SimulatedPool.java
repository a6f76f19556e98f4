package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolGoal;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.ScalePlan;
import io.ringrift.operator.pool.Scaler;
import io.ringrift.operator.pool.ScalerMemory;
import io.ringrift.operator.pool.Sizing;
import io.ringrift.operator.suspension.SuspendedQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A pool of a fixed size beside a {@link SimulatedOperator}. It fails if a pod goes before the deadline of its job. */
final class SimulatedPool {
    final Map<String, PoolPod> pods = new TreeMap<>();
    Set<String> cordoned = Set.of();
    int size = 2;

    private final SimulatedOperator operator;
    private final Duration finishWithin;
    private final Map<String, Instant> outdatedSince = new HashMap<>();
    private ScalerMemory memory =
            ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());
    private int template;
    private int created;

    SimulatedPool(SimulatedOperator operator, Duration finishWithin) {
        this.operator = operator;
        this.finishWithin = finishWithin;
    }

    void changeTemplate() {
        template++;
        pods.keySet().forEach(pod -> outdatedSince.putIfAbsent(pod, operator.world.now));
    }

    boolean isSettled() {
        return pods.size() == size && outdatedSince.isEmpty();
    }

    void step() {
        SimulatedCluster world = operator.world;
        QueueObservation queue = SuspendedQueue.orElse(
                operator.status(),
                pods.values().stream().collect(Collectors.toMap(PoolPod::name, PoolPod::created)),
                () -> world.queue(cordoned.stream().collect(Collectors.toMap(pod -> pod, pod -> pod))));
        PoolGoal goal = PoolGoal.of(Sizing.fixed(size), "v" + template, Optional.of(finishWithin));
        ScalePlan plan = Scaler.plan(goal, List.copyOf(pods.values()), queue, memory, world.now);
        memory = plan.memory();
        cordoned = plan.draining().stream().map(ScalePlan.Drain::pod).collect(Collectors.toSet());
        for (ScalePlan.Removal removal : plan.remove()) {
            Instant outdated = outdatedSince.remove(removal.pod());
            if (world.jobs.remove(removal.pod()) != null) {
                assertThat(outdated)
                        .as("since when %s is outdated, which goes with a job at %s", removal, world.now)
                        .isBeforeOrEqualTo(world.now.minus(finishWithin));
            }
            pods.remove(removal.pod());
        }
        for (int more = 0; more < plan.create(); more++) {
            String name = "gpu-" + created++;
            pods.put(
                    name,
                    new PoolPod(name, PoolPod.State.READY, goal.template(), world.now, Instant.MAX, Optional.empty()));
        }
    }
}
