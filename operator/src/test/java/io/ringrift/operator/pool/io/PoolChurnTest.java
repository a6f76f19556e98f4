package io.ringrift.operator.pool.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolGoal;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.ScalePlan;
import io.ringrift.operator.pool.Scaler;
import io.ringrift.operator.pool.ScalerMemory;
import io.ringrift.operator.pool.Sizing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What the operator keeps for each pod of a pool must go with the pod. The time is virtual. */
class PoolChurnTest {
    private static final ResourceID POOL = new ResourceID("gpu", "games");
    private static final Sizing SIZING = new Sizing(List.of("train"), 0, 20, 1, Duration.ofMinutes(1));

    private final PodStore store = new PodStore();
    private final SplittableRandom random = new SplittableRandom(1);
    private ScalerMemory memory =
            ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private int created;

    @Test
    void aDayOfScalingPreemptionsAndNewTemplatesLeavesNothingBehind() {
        for (int minute = 0; minute < 24 * 60; minute++) {
            pass(minute % 10 < 5 ? 30 : 0, "template-" + minute / 63);
            assertThat(List.of(
                            store.size(),
                            store.pods(POOL).size(),
                            memory.spare().size(),
                            memory.starved().size(),
                            memory.drainingSince().size()))
                    .allMatch(entries -> entries <= SIZING.max());
        }

        assertThat(created).isGreaterThan(2_500);
        assertThat(store.size()).isZero();
        assertThat(store.pods(POOL)).isEmpty();
        assertThat(List.of(memory.spare(), memory.starved(), memory.drainingSince()))
                .allMatch(Map::isEmpty);
    }

    private void pass(int claimable, String template) {
        now = now.plusSeconds(60);
        store.pods(POOL).stream()
                .filter(pod -> pod.isLeaving() || random.nextInt(10) == 0)
                .forEach(pod -> store.remove("games/" + pod.name()));
        var queue = new QueueObservation.Read(new Demand(claimable, 0, 0), Map.of(), Map.of(), Set.of());
        ScalePlan plan =
                Scaler.plan(PoolGoal.of(SIZING, template, Optional.empty()), store.pods(POOL), queue, memory, now);
        memory = plan.memory();
        plan.remove().forEach(removal -> store.evicted(POOL, removal.pod(), now));
        for (int i = 0; i < plan.create(); i++) {
            String name = "gpu-" + created++;
            store.expect(POOL, PoolPod.expected(name, template, now));
            store.put("games/" + name, readyPod(name, template));
        }
    }

    private Pod readyPod(String name, String template) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("games")
                .withName(name)
                .withCreationTimestamp(now.toString())
                .addToLabels(Labels.POOL, "gpu")
                .addToAnnotations(Labels.TEMPLATE, template)
                .endMetadata()
                .withNewSpec()
                .withNodeName("node")
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus("True")
                .endCondition()
                .endStatus()
                .build();
    }
}
