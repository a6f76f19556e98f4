package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.cpu.CpuUse;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.raft.RaftTimes;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
    private static final RaftTimes TIMES = RaftTimes.of(RaftProfile.DEFAULT);

    private ElectionBackoff backoff = new ElectionBackoff(TIMES, Slowdown.NONE);
    private long now = -5_000_000_000L;
    private long term;

    @Test
    void slowVotersElectSoonAndTheBackoffEnds() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            backoff = new ElectionBackoff(TIMES, Slowdown.NONE);
            int roundTrip = 200 + random.nextInt(3_000);
            int rounds = 0;
            while (!elects(roundTrip + random.nextInt(roundTrip / 2), random)) {
                assertThat(++rounds).as("seed %d", seed).isLessThan(15);
            }
            lead(80_000);
            assertThat(backoff.timeout(now)).as("seed %d", seed).isEqualTo(TIMES.min());
        }
    }

    @Test
    void failoversAndOneSplitVoteChangeNothing() {
        for (int failover = 0; failover < 20; failover++) {
            backoff.election(++term, now);
            if (failover == 10) {
                backoff.election(++term, now);
            }
            lead(1_500);
            assertThat(backoff.timeout(now)).isEqualTo(TIMES.min());
        }
    }

    @Test
    void answersAfterAnOutageChangeNothing() {
        lead(2_000);
        long cutOff = now;
        pass(60_000);
        for (long asked = cutOff; asked < now; asked += 150_000_000) {
            backoff.answered(asked, now);
        }
        assertThat(backoff.timeout(now)).isEqualTo(TIMES.min());
    }

    @Test
    void leadersThatDoNotLastLengthenItUpToALimit() {
        for (int election = 0; election < 50; election++) {
            backoff.election(++term, now);
            lead(200);
        }
        assertThat(backoff.timeout(now)).isEqualTo(ElectionBackoff.MOST);
        assertThat(backoff.heartbeatInterval()).isLessThan(TIMES.lease());
    }

    @Test
    void aVoterThatIsShortOfCpuWaitsByItsLimit() {
        assertThat(timeoutUnder(50, Optional.of(Duration.ZERO))).isEqualTo(Duration.ofMillis(1_500));
        assertThat(backoff.heartbeatInterval()).isEqualTo(Duration.ofMillis(200));
        timeoutUnder(200, Optional.of(Duration.ZERO));
        assertThat(backoff.heartbeatInterval()).isLessThan(TIMES.lease());
        assertThat(timeoutUnder(2_000, Optional.of(Duration.ZERO))).isEqualTo(TIMES.min());
        assertThat(timeoutUnder(50, Optional.empty())).isEqualTo(TIMES.min());
    }

    private Duration timeoutUnder(long millicores, Optional<Duration> shortFor) {
        backoff = new ElectionBackoff(TIMES, new CpuUse(millicores, 1, shortFor));
        lead(100);
        return backoff.timeout(now);
    }

    private boolean elects(int roundTripMillis, Random random) {
        long asked = now;
        double waits = backoff.timeout(now).toMillis() * (1 + random.nextDouble());
        pass(roundTripMillis);
        backoff.answered(asked, now);
        return roundTripMillis < waits;
    }

    private void lead(int millis) {
        for (int led = 0; led <= millis; led += 50) {
            backoff.led(term, now);
            pass(50);
        }
    }

    private void pass(long millis) {
        now += millis * 1_000_000;
    }
}
