package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.election.Leadership;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An election on closed connections, in which each message and each handshake costs CPU. */
@Tag("simulation")
class LargeElectionTest {
    private static final long SEED = Long.getLong("ringrift.seed", 0);

    private static final String NAME = "{0} members on {1} cores, at most {2} each, the best {3} dead";

    @ParameterizedTest(name = NAME)
    @CsvSource({"100, 2, 1, 0, 10", "100, 2, 1, 1, 10", "100, 2, 1, 10, 25", "50, 50, 0.1, 0, 25"})
    void electsOneLeaderWithAFewRequestsForEachMember(int size, double cores, double limit, int dead, int seconds) {
        elect(size, cores, limit, dead, seconds);
    }

    @Tag("long")
    @ParameterizedTest(name = NAME)
    @CsvSource({"500, 500, 1, 0, 15", "1000, 2, 1, 0, 40", "1000, 1000, 1, 30, 60"})
    void doesSoWithUpToAThousandMembers(int size, double cores, double limit, int dead, int seconds) {
        elect(size, cores, limit, dead, seconds);
    }

    private static void elect(int size, double cores, double limit, int dead, int seconds) {
        LargeElection election = new LargeElection(SEED, size, cores, limit);
        election.network.isLost = node -> node >= size - dead;

        Duration took = election.elect(Duration.ofMinutes(2));
        Set<Leadership> elected = election.named();
        System.out.printf(
                "%d members, %s cores, limit %s, %d dead: %.1f s, %d requests, %s%n",
                size, cores, limit, dead, took.toMillis() / 1e3, election.electionRequests, elected);
        election.clock.runFor(Duration.ofSeconds(15));

        assertThat(took).as("seed %d", SEED).isLessThan(Duration.ofSeconds(seconds));
        assertThat(election.electionRequests).as("seed %d", SEED).isLessThan(10L * size);
        assertThat(elected.iterator().next().epoch()).isGreaterThan(LargeElection.FORMER_EPOCH);
        assertThat(election.named()).as("the leader stays, seed %d", SEED).isEqualTo(elected);
    }
}
