package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.FailureDetector;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.membership.Verdict;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole coordinators with default timing go from stage 4 to stage 0, and each message and handshake costs CPU. */
@Tag("simulation")
class RollbackAtSizeTest {
    private static final long SEED = Long.getLong("ringrift.seed", 0);
    private static final String NAME = "{0} members on {1} cores, told within {2} ms";
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(15);

    /** The CPU that an agent needs to apply the configuration and to stop SWIM. */
    private static final Duration SWITCH = Duration.ofMillis(60);

    private final Set<Simulation.Node> lowered = new HashSet<>();
    private Simulation simulation;
    private BudgetedNetwork network;

    @ParameterizedTest(name = NAME)
    @CsvSource("30, 0.6, 1, 25")
    void electsALeaderThatStaysAndLosesNoMember(int size, double cores, int spreadMillis, int seconds) {
        rollBack(size, cores, spreadMillis, seconds);
    }

    @Tag("long")
    @ParameterizedTest(name = NAME)
    @CsvSource({"30, 0.6, 8000, 35", "30, 0.3, 1, 120", "100, 2, 1, 25"})
    void doesSoIfToldSlowlyWithLessCpuAndWithAHundredMembers(int size, double cores, int spreadMillis, int seconds) {
        rollBack(size, cores, spreadMillis, seconds);
    }

    /** Real agents spend this much on a message while its code is still interpreted. */
    @Tag("long")
    @Test
    void pollsThatWouldNeedAllCpuLeaveSomeToTheLeader() {
        startAtStageFour(40, 0.8);
        simulation.nodes.forEach(this::lower);
        awaitLeader(Leadership.Source.BULLY);
        simulation.runFor(Duration.ofMinutes(2));
        Optional<Leadership> elected = leader();

        network.message = Duration.ofMillis(8);
        simulation.check = RollbackAtSizeTest::assertNobodyIsGone;
        simulation.runFor(Duration.ofMinutes(10));

        assertThat(leader()).as("seed %d", SEED).isPresent().isEqualTo(elected);
    }

    private void rollBack(int size, double cores, int spreadMillis, int seconds) {
        startAtStageFour(size, cores);
        long raftEpoch = leader().orElseThrow().epoch();
        long before = network.requests;
        simulation.check = RollbackAtSizeTest::assertNobodyIsGone;

        for (Simulation.Node node : simulation.nodes) {
            Duration delay = Duration.ofMillis(simulation.random.nextInt(spreadMillis));
            simulation.after(delay, () -> network.run(node.index, SWITCH, () -> lower(node)));
        }
        Duration took = awaitLeader(Leadership.Source.BULLY);
        long requests = network.requests - before;
        Optional<Leadership> elected = leader();
        System.out.printf("%d members, %s cores: %.1f s, %d requests%n", size, cores, took.toMillis() / 1e3, requests);

        assertThat(took).as("seed %d", SEED).isLessThan(Duration.ofSeconds(seconds));
        assertThat(requests).as("seed %d", SEED).isLessThan(50L * size);
        assertThat(elected.orElseThrow().epoch()).isGreaterThan(raftEpoch);
        simulation.runFor(Duration.ofMinutes(2));
        assertThat(leader()).as("the leader stays, seed %d", SEED).isEqualTo(elected);

        before = network.requests;
        simulation.runFor(POLL_INTERVAL);
        long pairs = (long) size * (size - 1) / 2;
        assertThat(network.requests - before)
                .as("one poll for each pair, and the heartbeats")
                .isLessThan(pairs + 10L * size);
    }

    private void startAtStageFour(int size, double cores) {
        simulation = new Simulation(SEED, size);
        network = new BudgetedNetwork(simulation, size, cores, 1);
        simulation.budget = Optional.of(network);
        simulation.swim = IdealSwim::new;
        simulation.settings = (node, config) -> {
            Configs timed = config.http(POLL_INTERVAL, Duration.ofSeconds(45), Duration.ofSeconds(75));
            return lowered.contains(node)
                    ? timed.generation(2)
                    : timed.modes(MembershipMode.SWIM, ConsensusMode.RAFT)
                            .raft(true, VOTERS, 0)
                            .generation(1);
        };
        simulation.nodes.forEach(node -> simulation.start(node, false));
        // The first polls end, and their connections are closed.
        simulation.runFor(Duration.ofMinutes(4));
        awaitLeader(Leadership.Source.RAFT);
    }

    private void lower(Simulation.Node node) {
        lowered.add(node);
        simulation.reconfigure(node);
    }

    private Duration awaitLeader(Leadership.Source source) {
        return simulation.runUntil(
                () -> leader().flatMap(Leadership::source).equals(Optional.of(source)), Duration.ofMinutes(3));
    }

    /** What all nodes say, if they agree. */
    private Optional<Leadership> leader() {
        Set<Leadership> named =
                simulation.nodes.stream().map(Simulation.Node::leadership).collect(Collectors.toSet());
        return named.size() == 1 ? named.stream().findFirst() : Optional.empty();
    }

    private static void assertNobodyIsGone(Simulation.Node node) {
        for (Member member : node.core.view(node.clock()).members()) {
            if (member.state() == MemberState.FAILED || member.state() == MemberState.LEFT) {
                throw new AssertionError(node.id + " holds " + member + ", seed " + SEED);
            }
        }
    }

    /** Knows all members, and hears at once when one stops SWIM. */
    private final class IdealSwim implements FailureDetector {
        private final Simulation.Node self;

        private IdealSwim(Simulation.Node self) {
            this.self = self;
        }

        @Override
        public Optional<String> unavailable() {
            return Optional.empty();
        }

        @Override
        public long version() {
            return lowered.size();
        }

        @Override
        public List<Verdict> verdicts() {
            return simulation.nodes.stream()
                    .filter(node -> !node.equals(self))
                    .map(node -> new Verdict(
                            node.id,
                            lowered.contains(node) ? MemberState.LEFT : MemberState.ALIVE,
                            Duration.ZERO,
                            Member.Source.SWIM,
                            true,
                            Optional.of(new Address(node.id, 8770)),
                            Long.MAX_VALUE,
                            Optional.empty(),
                            List.of(),
                            false))
                    .toList();
        }
    }
}
