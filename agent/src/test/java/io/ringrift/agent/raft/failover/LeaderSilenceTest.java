package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderSilenceTest {
    private static final long HEARTBEAT = 37;

    private final LeaderSilence silence =
            new LeaderSilence(new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT)));
    private long term = 3;
    private long now;

    @Test
    void nobodyRunsWhileASlowLeaderIsLate() {
        lead(1_000);
        stall(200);

        assertThat(tolerates(390)).isTrue();
        assertThat(tolerates(401)).isFalse();
    }

    @Test
    void theLeaderAndCandidatesOfLaterTermsMayAlwaysRun() {
        lead(1_000);
        stall(200);

        assertThat(silence.isTolerated(leader(), term, nanos(now + 100))).isFalse();
        assertThat(silence.isTolerated("other", term + 1, nanos(now + 100))).isFalse();
    }

    @Test
    void aPauseWithinTheRequestedToleranceDoesNotExtendIt() {
        lead(1_000);
        silence.toleranceRequested(term, 700);
        stall(540);

        assertThat(silence.toleranceLeft("other", term, nanos(now + 600))).isEqualTo(nanos(100));
        silence.toleranceRequested(term, 0);
        assertThat(tolerates(75)).isFalse();
    }

    @Test
    void onlyThePresentLeaderGetsToleranceAndAtMostASecond() {
        lead(1_000);

        silence.toleranceRequested(term - 1, 700);
        assertThat(tolerates(75)).isFalse();
        silence.toleranceRequested(term, Long.MAX_VALUE);
        assertThat(silence.toleranceLeft("other", term, nanos(now))).isEqualTo(nanos(1_000));
    }

    @Test
    void aSlowStartOfATermTeachesNothing() {
        lead(100);
        stall(200);

        assertThat(tolerates(100)).isFalse();
    }

    @Test
    void wavesOfFrozenLeadersNeverExtendTheTimeout() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            lead(random.nextLong(3_500, 15_000));
            freeze(random.nextLong(150, 1_500), random.nextBoolean());

            assertThat(tolerates(76)).as("wave %d", seed).isFalse();
        }
    }

    @Test
    void leadersThatAreDeposedInQuickSuccessionAreSlow() {
        lead(1_000);
        freeze(300, false);
        lead(1_000);
        freeze(300, true);
        lead(100);

        assertThat(tolerates(590)).isTrue();
    }

    private void lead(long millis) {
        for (long end = now + millis; now < end; ) {
            stall(HEARTBEAT);
        }
    }

    private void stall(long millis) {
        now += millis;
        silence.heard(leader(), term, nanos(now));
    }

    /** The frozen leader sends a few more heartbeats when it wakes, before or after its successor is first heard. */
    private void freeze(long millis, boolean successorFirst) {
        String former = leader();
        silence.entered(++term);
        now += millis;
        if (successorFirst) {
            stall(0);
        }
        for (int i = 0; i < 3; i++) {
            silence.heard(former, term - 1, nanos(now++));
        }
        stall(0);
    }

    private boolean tolerates(long millis) {
        return silence.isTolerated("other", term, nanos(now + millis));
    }

    private String leader() {
        return "voter-" + term % 2;
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
