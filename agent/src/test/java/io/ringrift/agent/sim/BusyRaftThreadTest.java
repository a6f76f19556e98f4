package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader stops acting in time although its orders and reports wait for a busy thread. */
@Tag("simulation")
class BusyRaftThreadTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Simulation simulation = new Simulation(1, 3);
    private ConsensusMode mode = ConsensusMode.RAFT;
    private Simulation.Node leader;

    @BeforeEach
    void stallTheLeader() {
        simulation.check = new Safety(simulation)::check;
        simulation.settings =
                (node, config) -> config.modes(MembershipMode.HTTP, mode).raft(true, VOTERS, 0);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LIMIT);
        leader = simulation.acting().getFirst();
        simulation.raft.stall(leader, LIMIT);
    }

    @Test
    void raftsLeaderStopsActingBeforeBullyElectsAnother() {
        mode = ConsensusMode.BULLY;
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LIMIT.dividedBy(2));

        assertThat(simulation.raft.hasLease(leader)).isTrue();
        assertThat(simulation.raft.acts(leader)).isZero();
        assertThat(simulation.acting()).hasSize(1);
    }

    @Test
    void aLeaderThatIsElectedAgainDoesNotActUnderItsFormerEpoch() {
        // Only the members' messages are lost, so nothing but the log tells of the other leader.
        simulation.loss = 1;
        Simulation.Node other = simulation.nodes.get((leader.index + 1) % VOTERS.size());
        simulation.raft.stand(other);
        simulation.runUntil(() -> other.acts() > 0, LIMIT);

        simulation.raft.stand(leader);
        simulation.runUntil(() -> simulation.raft.hasLease(leader), LIMIT);

        assertThat(leader.leads()).as("the epoch that its core still holds").isPositive();
        assertThat(leader.acts()).isZero();
    }
}
