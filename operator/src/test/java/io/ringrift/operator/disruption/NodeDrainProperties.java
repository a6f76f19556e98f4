package io.ringrift.operator.disruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.node.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Node drains of a cluster's members with {@code holdDrains}. */
class NodeDrainProperties {
    private static final int LONGEST_ITEM = 90;

    @Property(tries = 60)
    void drainsBesideRollsCostNoWorkAndNoMajorityAndAlwaysEnd(@ForAll long seed) {
        var random = new Random(seed);
        SimulatedWorkers cluster = cluster(3 + random.nextInt(5));
        cluster.backlog = pod -> random.nextInt(3) == 0 ? 1 + random.nextInt(LONGEST_ITEM) : 0;
        for (int second = 0; second < 600; second++) {
            switch (random.nextInt(100)) {
                case 0 -> cluster.editTemplate();
                case 1, 2, 3 -> cluster.toVacate.put("w-" + random.nextInt(cluster.replicas), NodeState.DRAINING);
                case 4 -> cluster.toVacate.clear();
                case 5 -> cluster.restartOperator();
                default -> {}
            }
            cluster.tick();
            assertThat(cluster.readyVoters()).isGreaterThanOrEqualTo(2);
        }
        cluster.run(10 * (LONGEST_ITEM + 30));

        assertThat(cluster.interrupted).isEmpty();
        assertThat(cluster.toVacate).isEmpty();
        assertThat(cluster.isDone()).isTrue();
        assertThat(cluster.cordoned()).isEmpty();
    }

    @Example
    void anEvictionWaitsUntilADeadlineThatOutlastsTheOperator() {
        SimulatedWorkers cluster = busyCluster();
        cluster.toVacate.put("w-1", NodeState.DRAINING);
        cluster.run(50);
        DrainingPod draining = cluster.status.draining().getFirst();
        assertThat(List.of(draining.pod(), draining.reason(), draining.work()))
                .containsExactly("w-1", "NodeDrain", "of-1");
        assertThat(cluster.events).extracting(Transition::reason).containsExactly("DrainHeld");

        cluster.restartOperator();
        cluster.run(49);
        assertThat(cluster.evict("w-1")).isFalse();
        cluster.run(3);
        assertThat(cluster.interrupted).containsExactly("of-1");
    }

    @Example
    void aTerminatingNodeIsNotWaitedFor() {
        SimulatedWorkers cluster = busyCluster();
        cluster.toVacate.put("w-1", NodeState.TERMINATING);
        cluster.run(4);
        assertThat(cluster.interrupted).containsExactly("of-1");
    }

    @Example
    void theOperatorItselfTakesOneVoterAtATime() {
        SimulatedWorkers cluster = cluster(5);
        cluster.holdDrains = false; // No budget refuses anything.
        cluster.pods().forEach(pod -> cluster.toVacate.put(pod, NodeState.DRAINING));
        for (int second = 0; second < 60; second++) {
            cluster.tick();
            assertThat(cluster.readyVoters()).isGreaterThanOrEqualTo(2);
        }
        assertThat(cluster.evicted).containsExactly("w-4", "w-3", "w-2", "w-1", "w-0");
    }

    private static SimulatedWorkers busyCluster() {
        SimulatedWorkers cluster = cluster(3);
        IntStream.range(0, 3).forEach(ordinal -> cluster.give("w-" + ordinal, "of-" + ordinal, 1_000_000));
        cluster.run(4);
        return cluster;
    }

    private static SimulatedWorkers cluster(int replicas) {
        var cluster = new SimulatedWorkers(replicas);
        cluster.holdDrains = true;
        cluster.finishWithin = Optional.of(Duration.ofSeconds(LONGEST_ITEM + 10));
        return cluster;
    }
}
