package io.ringrift.agent.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Member;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three members and a pool of nine, whose node ids would win every election of Bully's. */
@Tag("simulation")
class PoolMembersTest {
    private final Simulation simulation = new Simulation(7, 12);
    private final List<Simulation.Node> members = simulation.nodes.subList(0, 3);
    private final List<Simulation.Node> pool = simulation.nodes.subList(3, 12);

    @ParameterizedTest
    @EnumSource
    void aPoolComesAndVanishesWithoutAnyEffectOnTheLeaderOrTheView(ConsensusMode mode) {
        start(mode, members);
        Leadership leadership = members.getFirst().leadership();
        String viewHash = view(members.getFirst()).viewHash();
        simulation.check = node -> {
            if (node.pool.isEmpty()) {
                assertThat(node.leadership()).isEqualTo(leadership);
                assertThat(view(node).viewHash()).isEqualTo(viewHash);
            }
        };

        start(mode, pool);
        assertThat(pool).allSatisfy(node -> assertThat(node.leadership()).isEqualTo(leadership));
        assertThat(view(members.getFirst()).members())
                .filteredOn(member -> member.pool().isPresent())
                .hasSize(9);

        pool.forEach(simulation::crash);
        simulation.runFor(ofSeconds(330));
        assertThat(view(members.getFirst()).members())
                .as("the dead are forgotten")
                .hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void aPoolFollowsTheNextLeaderAndNeverMakesAMajority(ConsensusMode mode) {
        start(mode, simulation.nodes);
        simulation.check =
                node -> assertThat(node.pool.isPresent() && node.leads() > 0).isFalse();

        simulation.crash(simulation.acting().getFirst());
        simulation.runFor(ofSeconds(30));
        Simulation.Node next = simulation.acting().getFirst();
        assertThat(pool).allSatisfy(node -> assertThat(node.leadership()).isEqualTo(next.leadership()));

        simulation.crash(next);
        simulation.runFor(ofSeconds(40));
        assertThat(simulation.acting()).isEmpty();
        assertThat(pool)
                .allSatisfy(node -> assertThat(node.leadership().leader()).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"BULLY", "RAFT"})
    void aPoolFollowsAChangeOfStageAndPollsOnlyTheMembers(ConsensusMode first) {
        start(first, simulation.nodes);
        ConsensusMode last = first == ConsensusMode.RAFT ? ConsensusMode.BULLY : ConsensusMode.RAFT;
        for (ConsensusMode mode : List.of(ConsensusMode.HYBRID, last)) {
            configure(mode);
            simulation.nodes.forEach(simulation::reconfigure);
            simulation.runFor(ofSeconds(30));
        }

        Leadership leadership = simulation.acting().getFirst().leadership();
        assertThat(leadership.source().orElseThrow().name()).isEqualTo(last.name());
        assertThat(pool).allSatisfy(node -> {
            assertThat(node.leadership()).isEqualTo(leadership);
            assertThat(view(node).members())
                    .extracting(Member::nodeId)
                    .containsExactlyInAnyOrder("node-0", "node-1", "node-2", node.id);
        });
    }

    private void start(ConsensusMode mode, List<Simulation.Node> nodes) {
        simulation.slowOneIn = Integer.MAX_VALUE;
        pool.forEach(node -> node.pool = Optional.of("gpu"));
        configure(mode);
        nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(ofSeconds(40));
    }

    private void configure(ConsensusMode mode) {
        simulation.settings = (node, config) -> config.modes(MembershipMode.HTTP, mode)
                .raft(mode != ConsensusMode.BULLY, List.of("node-0", "node-1", "node-2"), 0);
    }

    private static AgentView view(Simulation.Node node) {
        return node.core.view(node.clock());
    }
}
