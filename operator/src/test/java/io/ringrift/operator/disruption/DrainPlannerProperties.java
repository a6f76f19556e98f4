package io.ringrift.operator.disruption;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Rolls and scale-ins under random work, edits, pauses and restarts of the operator. */
class DrainPlannerProperties {
    private static final int LONGEST_ITEM = 90;

    @Property(tries = 60)
    void workThatEndsInTimeIsNeverInterruptedAndEveryChangeEnds(
            @ForAll long seed, @ForAll @IntRange(min = 3, max = 9) int size) {
        var random = new Random(seed);
        var cluster = new SimulatedWorkers(size);
        cluster.finishWithin = Optional.of(Duration.ofSeconds(LONGEST_ITEM + 10));
        cluster.backlog = pod -> random.nextInt(3) == 0 ? 1 + random.nextInt(LONGEST_ITEM) : 0;

        for (int second = 0; second < 600; second++) {
            switch (random.nextInt(150)) {
                case 0 -> cluster.editTemplate();
                case 1 -> cluster.revertTemplate();
                case 2 -> cluster.replicas = 3 + random.nextInt(7);
                case 3 -> cluster.held = Optional.of("it is paused");
                case 4, 5, 6, 7 -> cluster.held = Optional.empty();
                case 8 -> cluster.restartOperator();
                default -> {}
            }
            cluster.tick();
        }
        cluster.held = Optional.empty();
        cluster.run(10 * (LONGEST_ITEM + 30));

        assertThat(cluster.interrupted).isEmpty();
        assertThat(cluster.isDone()).isTrue();
        assertThat(cluster.cordoned()).isEmpty();
    }

    @Property(tries = 40)
    void somebodyAlwaysClaimsAndEndlessWorkHoldsNoRollForEver(
            @ForAll long seed, @ForAll @IntRange(min = 2, max = 9) int size, @ForAll boolean broken) {
        var random = new Random(seed);
        var cluster = new SimulatedWorkers(size);
        cluster.finishWithin = Optional.of(Duration.ofSeconds(60));
        cluster.brokenTemplate = broken;
        cluster.backlog = pod -> random.nextBoolean() ? 1_000_000 : random.nextInt(LONGEST_ITEM);
        cluster.editTemplate();

        for (int second = 0; second < size * 100; second++) {
            cluster.tick();
            assertThat(cluster.claiming()).isPositive();
        }

        assertThat(cluster.evicted).hasSize(broken ? 1 : size).doesNotHaveDuplicates();
    }
}
