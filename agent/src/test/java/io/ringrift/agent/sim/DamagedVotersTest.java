package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.config.StateStorage;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Voters restart, and cannot read their snapshots. */
@Tag("simulation")
class DamagedVotersTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private Simulation simulation;

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 2"})
    void aMinorityIsReplacedAndVotesAgain(int voters, int damaged) {
        start(voters);

        damage(simulation.nodes.subList(0, damaged));
        assertThat(simulation.nodes).noneMatch(simulation.raft::isDamaged);

        simulation.nodes.subList(voters - damaged, voters).forEach(simulation::crash);
        simulation.runFor(LONG);
        assertThat(simulation.acting()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2", "3, 3", "5, 3", "5, 5"})
    void withoutASoundMajorityEveryCopyStays(int voters, int damaged) {
        start(voters);
        List<Simulation.Node> nodes = simulation.nodes.subList(0, damaged);

        damage(nodes);

        assertThat(nodes).allMatch(simulation.raft::isDamaged);
    }

    /** Advice to recover from the newest log would found an empty group. */
    @Test
    void eachNamesItsDamageAlsoIfItDidNotFoundTheGroup() {
        start(3);
        damage(simulation.nodes.subList(0, 1));

        damage(simulation.nodes);

        assertThat(simulation.nodes)
                .extracting(node ->
                        node.core.view(simulation.now()).raft().message().orElseThrow())
                .containsOnly("the snapshot is damaged");
    }

    @Test
    void theConfiguredVotersAreNoMajorityOfAGroupThatStillHasFive() {
        start(5);
        simulation.nodes.forEach(simulation::crash);
        configure(3);
        simulation.nodes.subList(1, 3).forEach(node -> simulation.start(node, false));

        damage(simulation.nodes.subList(0, 1));

        assertThat(simulation.raft.isDamaged(simulation.nodes.getFirst())).isTrue();
    }

    private void start(int voters) {
        simulation = new Simulation(1, voters);
        simulation.check = new Safety(simulation)::check;
        configure(voters);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(simulation.acting()).hasSize(1);
    }

    private void configure(int voters) {
        List<String> names =
                IntStream.range(0, voters).mapToObj(i -> "node-" + i).toList();
        simulation.settings = (_, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, names, 0)
                .storage(StateStorage.VOLUME);
    }

    private void damage(List<Simulation.Node> nodes) {
        nodes.stream().filter(Simulation.Node::runs).forEach(simulation::crash);
        nodes.forEach(simulation.raft::damage);
        nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
    }
}
