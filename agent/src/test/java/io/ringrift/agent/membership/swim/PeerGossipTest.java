package io.ringrift.agent.membership.swim;

import static io.ringrift.agent.membership.swim.Simulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ringrift.agent.membership.MemberState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class PeerGossipTest {
    private final Simulation simulation = new Simulation(Long.getLong("ringrift.seed", 0));

    @Tag("long")
    @Test
    void fiveHundredPeersCostNothingAtRestAndLearnOfAChangeWithinTwoSeconds() {
        simulation.established(500);
        long without = trafficAtRest();
        simulation.nodes.forEach(node -> node.announce(true));
        simulation.until(
                "the end of the gossip",
                120 * SECOND,
                () -> simulation.nodes.stream()
                        .allMatch(node -> node.core().status().queuedUpdates() == 0));
        assertThat(simulation.nodes).allMatch(node -> allSee(node, true));

        long with = trafficAtRest();
        System.out.printf("500 members send %d bytes in 10 s, and %d as peers%n", without, with);
        assertThat(with).isCloseTo(without, withinPercentage(1));

        SimNode leaving = simulation.nodes.get(7);
        leaving.announce(false);
        simulation.until("all have dropped the peer", 2 * SECOND, () -> allSee(leaving, false));
        assertThat(simulation.changes)
                .allMatch(change -> change.event().member().state() == MemberState.ALIVE);
    }

    @Test
    void aChangeThatWasUndoneBeforeItsGossipArrivedIsStillReported() {
        SimNode node = simulation.established(2).getFirst();
        node.announce(false);
        simulation.runFor(5 * SECOND);
        simulation.changes.clear();

        simulation.loss = 1;
        node.announce(true);
        simulation.loss = 0;
        node.announce(false);
        simulation.runFor(SECOND);

        assertThat(simulation.changes)
                .extracting(change -> change.event().member().incarnation())
                .containsExactly(node.core().self().incarnation());
    }

    private long trafficAtRest() {
        simulation.runFor(5 * SECOND);
        long before = sent();
        simulation.runFor(10 * SECOND);
        return sent() - before;
    }

    private long sent() {
        return simulation.nodes.stream()
                .mapToLong(node -> node.bytesSent() + node.syncBytes())
                .sum();
    }

    private boolean allSee(SimNode subject, boolean peer) {
        return simulation.nodes.stream()
                .filter(node -> !node.equals(subject))
                .map(node -> node.core().table())
                .map(table -> table.record(table.findNode(subject.nodeId())))
                .allMatch(member -> member.modes().orElseThrow().presence().peer() == peer);
    }
}
