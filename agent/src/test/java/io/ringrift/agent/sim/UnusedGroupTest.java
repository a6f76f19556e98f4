package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.config.StateStorage;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.election.Epochs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Raft alone leads a cluster that has stored nothing, and most of its voters return without their disks. */
@Tag("simulation")
class UnusedGroupTest {
    private static final Duration LONG = Duration.ofSeconds(45);

    private Simulation simulation;

    @ParameterizedTest
    @CsvSource({"REFUSED, 3, 3, 0", "REFUSED, 5, 3, 0", "REFUSED, 5, 5, 0", "REFUSED, 3, 3, 1", "EPHEMERAL, 3, 3, 0"})
    void withoutVolumesANewGroupLeadsAboveAllFormerEpochs(StateStorage storage, int size, int voters, long recovery) {
        for (long seed = 1; seed <= 4; seed++) {
            start(seed, size, voters, recovery, storage);
            long before = epoch();

            loseMajority(seed, voters);
            for (int second = 0; second < LONG.toSeconds(); second++) {
                simulation.runFor(Duration.ofSeconds(1));
                assertThat(views())
                        .as("seed %d", seed)
                        .noneMatch(view -> view.raft().dataLost());
            }

            assertThat(simulation.acting())
                    .as("seed %d: %s", seed, simulation.raft)
                    .hasSize(1);
            assertThat(epoch()).as("seed %d", seed).isGreaterThan(before + Epochs.UNNOTICED);
        }
    }

    @ParameterizedTest
    @CsvSource({"ANY,", "VOLUME,", "REFUSED, 1-0000000a", "EPHEMERAL, 1-0000000a"})
    void aGroupThatMayHaveStoredSomethingWaitsForAPerson(StateStorage storage, String groupWithState) {
        start(1, 3, 3, 0, storage);
        configure(3, 0, storage, new KnownState(Optional.ofNullable(groupWithState), Optional.empty()));
        simulation.nodes.forEach(simulation::reconfigure);

        loseMajority(1, 3);
        simulation.runFor(LONG);

        assertThat(simulation.acting()).isEmpty();
        assertThat(views()).allMatch(view -> view.raft().dataLost());
    }

    private void start(long seed, int size, int voters, long recovery, StateStorage storage) {
        simulation = new Simulation(seed, size);
        simulation.check = new Safety(simulation)::check;
        configure(voters, recovery, storage, KnownState.NONE);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(simulation.acting()).hasSize(1);
    }

    private void configure(int voters, long recovery, StateStorage storage, KnownState known) {
        List<String> names =
                IntStream.range(0, voters).mapToObj(i -> "node-" + i).toList();
        simulation.settings = (_, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, names, recovery)
                .known(known)
                .storage(storage);
    }

    private void loseMajority(long seed, int voters) {
        var rotated = new ArrayList<>(simulation.nodes.subList(0, voters));
        Collections.rotate(rotated, (int) seed);
        var lost = rotated.subList(0, voters / 2 + 1);
        lost.forEach(simulation::crash);
        lost.forEach(simulation.raft::wipe);
        simulation.runFor(Duration.ofSeconds(5 * seed));
        lost.forEach(node -> simulation.start(node, true));
    }

    private long epoch() {
        return views().stream()
                .mapToLong(view -> view.leadership().epoch())
                .max()
                .orElseThrow();
    }

    private List<AgentView> views() {
        return simulation.nodes.stream()
                .map(node -> node.core.view(simulation.now()))
                .toList();
    }
}
