package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Five voters of which a majority loses its disks, and a recovery generation that reaches them one after the other. */
@Tag("simulation")
class RecoveredStateTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2", "node-3", "node-4");

    private final Map<String, Long> generations = new HashMap<>();
    private Simulation simulation;
    private Random random;

    @ParameterizedTest
    @MethodSource(RecoverySeeds.SOURCE)
    void theNewestLogThatIsLeftGoesOnUnderHigherEpochs(long seed) {
        found(seed);
        // Logs of different lengths and terms.
        List<Simulation.Node> order = shuffled();
        simulation.crash(order.getFirst());
        elect(order.get(1));
        simulation.crash(order.get(1));
        elect(order.get(2));
        order.subList(2, 5).forEach(simulation::crash);
        List<Simulation.Node> wiped = shuffled().subList(0, 3);
        wiped.forEach(simulation.raft::wipe);
        List<Simulation.Node> left =
                simulation.nodes.stream().filter(node -> !wiped.contains(node)).toList();
        RaftLog newest = simulation.raft.log(left.getFirst());
        if (!newest.isAsNewAs(simulation.raft.log(left.getLast()))) {
            newest = simulation.raft.log(left.getLast());
        }
        simulation.nodes.forEach(node -> later(2_000, () -> simulation.start(node, true)));
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(simulation.acting()).as("%s", simulation.raft).isEmpty();

        raiseTheGeneration();
        assertGoesOn(newest);
    }

    /** Somebody may raise it while nothing is lost, or while a voter starts again. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void whatIsWholeStaysWhole(long seed) {
        found(seed);
        RaftLog before = simulation.raft.log(simulation.acting().getFirst());
        raiseTheGeneration();
        Simulation.Node restarted = shuffled().getFirst();
        later(4_000, () -> {
            simulation.crash(restarted);
            later(3_000, () -> simulation.start(restarted, false));
        });
        assertGoesOn(before);
    }

    private void found(long seed) {
        simulation = new Simulation(seed, VOTERS.size());
        random = new Random(seed);
        simulation.check = new Safety(simulation)::check;
        simulation.settings = (node, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, VOTERS, generations.getOrDefault(node.id, 0L));
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(Duration.ofSeconds(40));
        assertThat(simulation.acting()).as("%s", simulation.raft).hasSize(1);
    }

    private void elect(Simulation.Node node) {
        simulation.runFor(Duration.ofSeconds(2));
        simulation.raft.stand(node);
        simulation.runFor(Duration.ofSeconds(3));
    }

    private void raiseTheGeneration() {
        simulation.nodes.forEach(node -> later(3_000, () -> {
            generations.put(node.id, 1L);
            if (node.runs()) {
                simulation.reconfigure(node);
            }
        }));
    }

    private void assertGoesOn(RaftLog with) {
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(simulation.acting()).as("%s", simulation.raft).hasSize(1);
        assertThat(simulation.raft.log(simulation.acting().getFirst()).entries())
                .as("%s", simulation.raft)
                .startsWith(with.entries().toArray(RaftLog.Entry[]::new));
        assertThat(simulation.nodes)
                .extracting(node ->
                        simulation.raft.log(node).group().orElseThrow().voters().size())
                .as("%s", simulation.raft)
                .containsOnly(VOTERS.size());
    }

    private void later(int mostMillis, Runnable action) {
        simulation.after(Duration.ofMillis(random.nextInt(mostMillis)), action);
    }

    private List<Simulation.Node> shuffled() {
        List<Simulation.Node> nodes = new ArrayList<>(simulation.nodes);
        Collections.shuffle(nodes, random);
        return nodes;
    }
}
