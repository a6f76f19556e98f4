package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ringrift.agent.election.Leadership;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every mode of leadership, and every mixture that a roll-out passes through, under every fault at once, then mended. A failure names its
 * seed; run that one alone with {@code -Dringrift.sim.seed=N -Dringrift.sim.trace=true}.
 */
@Tag("simulation")
class HybridSimulationTest {
    private static final long FIRST_SEED = Long.getLong("ringrift.seed", 0) + 1;
    private static final int SEEDS = Integer.getInteger("ringrift.sim.hybrid.seeds", 10_000);
    private static final Duration SHORT = Duration.ofSeconds(10);
    /** Long enough for fallbacks to begin and to end meanwhile; one in so many. */
    private static final Duration LONG = Duration.ofSeconds(45);

    private static final int LONG_ONE_IN = 10;
    private static final Duration FAULTS = Duration.ofMillis(2_500);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration RECOVERY = Duration.ofSeconds(45);

    @Test
    void inEveryModeNoTwoActAndAfterTheFaultsOneLeads() {
        Long only = Long.getLong("ringrift.sim.seed");
        if (only != null) {
            run(only);
            return;
        }
        LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS).parallel().forEach(HybridSimulationTest::run);
    }

    @Test
    void aLeaderMayReachItsMajorityOneMemberAtATime() {
        assertThatNoException().isThrownBy(() -> run(843_637_880));
    }

    @Test
    void theFaultsSpareAMajorityOfTheFounders() {
        assertThatNoException().isThrownBy(() -> run(843_635_670));
    }

    @Test
    void sameSeedSameRun() {
        assertThat(run(4)).isEqualTo(run(4)).isNotEqualTo(run(5));
    }

    private static long run(long seed) {
        Simulation simulation = new Simulation(seed, seed % 4 == 0 ? 5 : 3);
        Stages stages = Stages.of(simulation);
        Safety safety = new Safety(simulation, stages.leavesBehind());
        simulation.check = safety::check;
        Chaos chaos = new Chaos(simulation, safety, FAULTS);
        try {
            stages.begin();
            chaos.begin();
            simulation.runFor(seed % LONG_ONE_IN == 0 ? LONG : SHORT);
            stages.end();
            chaos.mend();
            awaitOneLeader(simulation, stages);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("seed " + seed + " (" + stages + ")", failure);
        }
        return simulation.trace();
    }

    private static void awaitOneLeader(Simulation simulation, Stages stages) {
        Duration end = simulation.now().plus(RECOVERY);
        while (!hasOneLeader(simulation, stages)) {
            assertThat(simulation.now())
                    .as(() -> "one leader everywhere: " + answers(simulation) + "\n" + simulation.raft)
                    .isLessThan(end);
            simulation.runFor(LOOK);
        }
    }

    private static boolean hasOneLeader(Simulation simulation, Stages stages) {
        Set<Leadership> answers = answers(simulation);
        return answers.size() == 1
                && answers.iterator().next().source().filter(stages::fits).isPresent()
                && simulation.acting().size() == 1;
    }

    private static Set<Leadership> answers(Simulation simulation) {
        return simulation.nodes.stream().map(Simulation.Node::leadership).collect(Collectors.toSet());
    }
}
