package io.ringrift.agent.coordinator.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.peers.KeptLog;
import io.ringrift.agent.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lines that node-0 of a simulated cluster logs. SWIM never works in that simulation. */
class StartupValidationTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final String SWIM_OFF = "INFO [Startup Validation] SWIM protocol off (membership_mode=http)";
    private static final String RAFT_OFF = "INFO [Startup Validation] Raft protocol off (consensus_mode=bully)";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final KeptLog log = new KeptLog();
    private final List<Duration> requested = new ArrayList<>();
    private final StartupValidation validation = new StartupValidation(log, requested::add);
    private Simulation simulation;

    @Test
    void aHealthyStartWithRaftWarnsOfNothing() {
        start(3, 0, ConsensusMode.HYBRID, true);

        assertThat(log.lines()).containsExactly(SWIM_OFF, raftAvailable("hybrid"));
    }

    @Test
    void eachLiveChangeIsLoggedOnce() {
        start(3, 0, ConsensusMode.BULLY, false);
        change(ConsensusMode.BULLY, true);
        change(ConsensusMode.HYBRID, true);
        change(ConsensusMode.RAFT, true);
        change(ConsensusMode.RAFT, true);
        change(ConsensusMode.BULLY, false);

        assertThat(log.lines())
                .containsExactly(
                        SWIM_OFF,
                        RAFT_OFF,
                        raftAvailable("bully"),
                        raftAvailable("hybrid"),
                        raftAvailable("raft"),
                        RAFT_OFF);
    }

    @Test
    void raftThatStaysUnavailableGetsOneWarningAndThenItsRecovery() {
        create(3, 0, ConsensusMode.RAFT, true);
        List<Simulation.Node> others = simulation.nodes.subList(1, 3);

        simulation.start(simulation.nodes.getFirst(), false);
        simulation.runFor(StartupValidation.WARN_AFTER.minusSeconds(2));
        assertThat(log.lines()).containsExactly(SWIM_OFF);
        simulation.runFor(MINUTE);
        others.forEach(node -> simulation.start(node, false));
        simulation.runFor(MINUTE);

        assertThat(requested).contains(StartupValidation.WARN_AFTER);
        assertThat(log.lines()).hasSize(3).endsWith(raftAvailable("raft"));
        assertThat(log.lines().get(1))
                .startsWith("WARNING [Startup Validation] Raft protocol not available (consensus_mode=raft): ");
    }

    @Test
    void swimThatStaysUnavailableGetsOneWarning() {
        start(3, 0, ConsensusMode.BULLY, false);

        simulation.settings = (node, config) -> config.modes(MembershipMode.HYBRID, ConsensusMode.BULLY);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(MINUTE);

        assertThat(log.lines()).hasSize(3);
        assertThat(log.lines().getLast())
                .startsWith("WARNING [Startup Validation] SWIM protocol not available (membership_mode=hybrid): ");
    }

    @Test
    void aMemberThatIsNoVoterDoesNotWarnWhileRaftIsOnlyPrepared() {
        start(4, 3, ConsensusMode.BULLY, true);
        change(ConsensusMode.HYBRID, true);

        assertThat(log.lines()).containsExactly(SWIM_OFF, raftAvailable("hybrid"));
    }

    @Test
    void aNodeWithoutPeersSaysSoOnce() {
        start(1, 0, ConsensusMode.BULLY, false);

        assertThat(log.lines())
                .containsExactly(
                        SWIM_OFF,
                        RAFT_OFF,
                        "WARNING [Startup Validation] No peers are configured, so this is a single-node cluster;"
                                + " set RINGRIFT_PEERS to add peers");
    }

    private void start(int size, int observed, ConsensusMode mode, boolean raft) {
        create(size, observed, mode, raft);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(MINUTE);
    }

    private void create(int size, int observed, ConsensusMode mode, boolean raft) {
        simulation = new Simulation(1, size);
        simulation.slowOneIn = Integer.MAX_VALUE;
        simulation.check = node -> {
            if (node.index == observed) {
                AgentView view = node.core.view(node.clock());
                validation.accept(view);
            }
        };
        configure(mode, raft);
    }

    private void change(ConsensusMode mode, boolean raft) {
        configure(mode, raft);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(MINUTE);
    }

    private void configure(ConsensusMode mode, boolean raft) {
        simulation.settings =
                (node, config) -> config.modes(MembershipMode.HTTP, mode).raft(raft, VOTERS, 0);
    }

    private static String raftAvailable(String mode) {
        return "INFO [Startup Validation] Raft protocol available (consensus_mode=" + mode + ")";
    }
}
