package io.ringrift.agent.membership.swim;

import static io.ringrift.agent.membership.swim.Simulation.MILLI;
import static io.ringrift.agent.membership.swim.Simulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.membership.MemberState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broken connection finds a killed process at once, and nothing else. */
class WatchersTest {
    private final Simulation simulation = new Simulation(3);

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 10, 32})
    void everybodyKnowsOfAKilledProcessWithin150Milliseconds(int size) {
        SimNode victim = running(size).getFirst();

        victim.kill();
        simulation.runFor(150 * MILLI);

        assertThat(simulation.everybodyHolds(victim, MemberState.FAILED)).isTrue();
    }

    @Test
    void resetConnectionsDuringAPauseKillNobody() {
        for (SimNode node : running(10)) {
            node.freeze();
            node.resetConnections();
            simulation.runFor(2_500 * MILLI);
            node.thaw(SimNode.Wake.IO_FIRST);
            simulation.runFor(10 * SECOND);
        }

        assertThat(Scenarios.deaths(simulation, id -> true).failed()).isZero();
    }

    @Test
    void aFirewallThatResetsAndRejectsConnectionsKillsNobodyWhoAnswersPings() {
        List<SimNode> nodes = running(10);
        simulation.rejects = (from, to) -> true;
        simulation.loss = 0.05;
        for (int round = 0; round < 20; round++) {
            nodes.forEach(SimNode::resetConnections);
            simulation.runFor(2 * SECOND);
        }

        assertThat(Scenarios.deaths(simulation, id -> true).failed()).isZero();
    }

    @Test
    void oneWatcherThatIsRejectedCannotEndTheWindowOfAPausedMember() {
        List<SimNode> nodes = running(4);
        SimNode paused = nodes.getFirst();
        simulation.rejects = (from, to) -> from.equals(nodes.getLast());

        paused.freeze();
        paused.resetConnections();
        simulation.runFor(900 * MILLI);
        paused.thaw(SimNode.Wake.IO_FIRST);
        simulation.runFor(10 * SECOND);

        assertThat(Scenarios.deaths(simulation, id -> true).failed()).isZero();
    }

    private List<SimNode> running(int size) {
        List<SimNode> nodes = simulation.established(size);
        simulation.runFor(3 * SECOND);
        return nodes;
    }
}
