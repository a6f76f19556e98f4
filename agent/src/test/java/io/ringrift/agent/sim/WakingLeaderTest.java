package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a pause, a Raft peer reports for a moment that it still leads, whether it was replaced or not. */
@Tag("simulation")
class WakingLeaderTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final Simulation simulation = new Simulation(1, 3);

    @ParameterizedTest
    @CsvSource({"RAFT,10,false", "RAFT,10,true", "RAFT,2,true", "HYBRID,10,false", "HYBRID,10,true"})
    void theSuccessorKeepsItsEpoch(ConsensusMode mode, int pauseSeconds, boolean hearsSuccessorFirst) {
        Simulation.Node former = start(mode, VOTERS);
        Duration pause = Duration.ofSeconds(pauseSeconds);
        for (Simulation.Node other : simulation.nodes) {
            simulation.cut[other.index][former.index] = !hearsSuccessorFirst;
        }
        simulation.freeze(former, pause);
        simulation.raft.delayReport(former, pause.plusMillis(100));
        simulation.runFor(pause.minusMillis(1));
        Simulation.Node successor = simulation.acting().getFirst();
        long epoch = successor.acts();
        assertThat(successor).isNotSameAs(former);

        simulation.check =
                simulation.check.andThen(_ -> assertThat(successor.acts()).isEqualTo(epoch));
        simulation.runFor(Duration.ofMillis(200));
        simulation.nodes.forEach(other -> simulation.cut[other.index][former.index] = false);
        simulation.runFor(LIMIT);

        assertThat(former.leadership()).isEqualTo(successor.leadership());
    }

    @Test
    void aLeaderThatNobodyReplacedTakesTheNextEpoch() {
        Simulation.Node leader = start(ConsensusMode.RAFT, List.of("node-0"));
        long epoch = leader.acts();

        simulation.freeze(leader, PAUSE);
        simulation.runFor(PAUSE.plusSeconds(1));

        assertThat(leader.acts()).isEqualTo(epoch + 2);
    }

    @Test
    void aNewLeaderCollectsPromisesWithoutWaitingForTheLog() {
        Simulation.Node former = start(ConsensusMode.RAFT, VOTERS);
        Simulation.Node successor = simulation.nodes.get((former.index + 1) % VOTERS.size());
        long epoch = former.acts();

        simulation.raft.stall(successor, LIMIT);
        simulation.raft.stand(successor);
        simulation.runUntil(() -> simulation.raft.hasLease(successor), LIMIT);
        simulation.raft.delayReport(successor, Duration.ZERO);
        simulation.runFor(Duration.ofSeconds(2));

        RaftLog log = simulation.raft.log(successor);
        assertThat(log.applied(log.size()).epoch()).isEqualTo(epoch);
        assertThat(former.stored.epoch()).isEqualTo(epoch + 2);
    }

    private Simulation.Node start(ConsensusMode mode, List<String> voters) {
        simulation.check = new Safety(simulation)::check;
        simulation.settings =
                (node, config) -> config.modes(MembershipMode.HTTP, mode).raft(true, voters, 0);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LIMIT);
        return simulation.acting().getFirst();
    }
}
