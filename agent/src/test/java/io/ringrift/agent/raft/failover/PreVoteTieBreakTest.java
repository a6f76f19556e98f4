package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.raft.failover.PreVoteTieBreak.Candidate;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PreVoteTieBreakTest {
    private static final RaftTimes TIMES = RaftTimes.of(RaftProfile.DEFAULT);
    private static final Candidate A = new Candidate("a", 3, 10);
    private static final Candidate B = new Candidate("b", 3, 10);

    private final PreVoteTieBreak a = new PreVoteTieBreak(TIMES);

    @Test
    void ofTwoCrossingPreVotesExactlyOneIsRefusedAndNeverThatOfTheNewerLog() {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            Candidate x = new Candidate("x", random.nextInt(2), random.nextInt(3));
            Candidate y = new Candidate("y", random.nextInt(2), random.nextInt(3));
            PreVoteTieBreak atX = new PreVoteTieBreak(TIMES);
            PreVoteTieBreak atY = new PreVoteTieBreak(TIMES);
            long oneWay = random.nextLong(1, millis(70));
            long later = random.nextLong(oneWay);
            atX.mayAsk(x, "y", 0);
            atY.mayAsk(y, "x", later);

            boolean xIsBehind = x.lastTerm() * 10 + x.lastIndex() < y.lastTerm() * 10 + y.lastIndex();
            assertThat(atY.refuses(x, oneWay)).as("seed %d", seed).isEqualTo(xIsBehind);
            assertThat(atX.refuses(y, later + oneWay)).as("seed %d", seed).isEqualTo(!xIsBehind);
        }
    }

    @Test
    void aCandidateThatWasRefusedOrHasTimedOutBlocksNobody() {
        a.mayAsk(A, "b", 0);
        assertThat(a.refuses(B, millis(150))).isFalse();

        a.mayAsk(A, "b", millis(200));
        a.refusedBy("b");
        assertThat(a.refuses(B, millis(210))).isFalse();
    }

    @Test
    void aVoterThatGrantedWaitsForOneTimeout() {
        a.granted(0);

        assertThat(a.mayAsk(A, "c", millis(149))).isFalse();
        assertThat(a.mayAsk(A, "c", millis(150))).isTrue();
    }

    @Test
    void aCandidateThatNeverWinsBlocksForOneSecondOfEachElection() {
        for (long now = 0; now < 1_000; now += 100) {
            a.granted(millis(now));
            assertThat(a.mayAsk(A, "c", millis(now))).isFalse();
        }
        a.granted(millis(1_000));
        assertThat(a.mayAsk(A, "c", millis(1_000))).isTrue();

        a.reset();
        a.granted(millis(2_000));
        assertThat(a.yields(millis(2_000))).isTrue();
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
