package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The election simulation with fewer faults and many handovers, so that functions run and notices are sent. Repeat a
 * failure with {@code -Dringrift.sim.seed=N}.
 */
@Tag("simulation")
class SuccessionSimulationTest {
    private static final long FIRST_SEED = Long.getLong("ringrift.seed", 0) + 1;
    private static final int SEEDS = Integer.getInteger("ringrift.sim.hybrid.seeds", 10_000) / 20;
    private static final int HANDOVERS = 30;

    @Test
    void functionsNeverOverlapAndOneRunsAfterTheFaults() {
        Long only = Long.getLong("ringrift.sim.seed");
        if (only != null) {
            run(only);
            return;
        }
        long earlyStarts = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .parallel()
                .map(SuccessionSimulationTest::run)
                .sum();
        assertThat(earlyStarts).as("starts that a notice has allowed").isGreaterThan(SEEDS);
    }

    private static long run(long seed) {
        Simulation simulation = new Simulation(seed, seed % 4 == 0 ? 5 : 3);
        Stages stages = Stages.of(simulation);
        Safety safety = new Safety(simulation, stages.leavesBehind());
        simulation.check = safety::check;
        LeadPrograms programs = new LeadPrograms(simulation, stages.leavesBehind());
        Chaos chaos = new Chaos(simulation, safety, Duration.ofSeconds(15));
        try {
            stages.begin();
            chaos.begin();
            for (int i = 0; i < HANDOVERS; i++) {
                int longestMillis = simulation.random.nextBoolean() ? 1_000 : 9_000;
                simulation.runFor(Duration.ofMillis(simulation.random.nextInt(longestMillis)));
                handOver(simulation);
            }
            stages.end();
            chaos.mend();
            simulation.runUntil(programs::oneRuns, Duration.ofSeconds(60));
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + " (" + stages + ")", failure);
        }
        return programs.earlyStarts();
    }

    private static void handOver(Simulation simulation) {
        Simulation.Node successor = simulation.nodes.get(simulation.random.nextInt(simulation.nodes.size()));
        for (Simulation.Node leader : simulation.acting()) {
            if (simulation.raft.acts(leader) > 0) {
                simulation.raft.stand(successor);
            } else if (!leader.isFrozen() && leader.index != successor.index) {
                simulation.transfer(leader, successor.id);
            }
        }
    }
}
