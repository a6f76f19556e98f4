package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.election.bully.Remembered;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pods without volumes that are replaced one after the other, as when nodes are drained: in the end nobody remembers an epoch of before. */
@Tag("simulation")
class RollingDisksTest {
    private static final Duration STEP = Duration.ofMillis(20);

    private long generation = 1;

    @ParameterizedTest
    @MethodSource(RecoverySeeds.SOURCE)
    void theLeaderThatStaysLeadsOn(long seed) {
        Simulation simulation = new Simulation(seed, 5);
        Random random = new Random(seed);
        simulation.check = new Safety(simulation)::check;
        simulation.settings = (node, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, List.of("node-0", "node-1", "node-2"), 0)
                .generation(generation);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(Duration.ofSeconds(40));
        // As the operator does when it has seen the first epoch.
        generation = 2;
        simulation.nodes.forEach(simulation::reconfigure);
        Simulation.Node leader = simulation.acting().getFirst();
        long epoch = leader.acts();

        Duration without = Duration.ZERO;
        for (Simulation.Node replaced : simulation.nodes) {
            if (replaced == leader) {
                continue;
            }
            simulation.endDisk(replaced);
            simulation.runFor(Duration.ofSeconds(3));
            simulation.leave(replaced, () -> {
                simulation.raft.wipe(replaced);
                replaced.stored = Remembered.NOTHING;
                replaced.raftOnly = false;
                simulation.after(Duration.ofMillis(random.nextInt(4_000)), () -> simulation.start(replaced, true));
                // Its name is known late, or its network.
                cut(simulation, replaced, true);
                simulation.after(Duration.ofSeconds(random.nextInt(20)), () -> cut(simulation, replaced, false));
            });
            for (Duration end = simulation.now().plusSeconds(15);
                    simulation.now().compareTo(end) < 0; ) {
                simulation.runFor(STEP);
                without = simulation.acting().isEmpty() ? without.plus(STEP) : without;
                assertThat(simulation.nodes.stream().filter(Simulation.Node::runs))
                        .as("the epochs that they show")
                        .allMatch(node -> node.leadership().epoch() <= epoch);
            }
        }
        assertThat(simulation.acting()).as("%s", simulation.raft).containsExactly(leader);
        assertThat(leader.acts()).isEqualTo(epoch);
        assertThat(without).isLessThan(Duration.ofSeconds(1));
    }

    private static void cut(Simulation simulation, Simulation.Node one, boolean cut) {
        simulation.nodes.stream()
                .filter(other -> other != one)
                .forEach(other -> simulation.cut[one.index][other.index] = cut);
    }
}
