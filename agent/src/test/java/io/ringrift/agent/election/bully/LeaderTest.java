package io.ringrift.agent.election.bully;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.election.Leadership.Source;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LeaderTest {
    private final Leader leader = new Leader(new Situation(new Holder("a", 1), new SplittableRandom(1)));

    @Test
    void consecutiveEpochsAreOneLeadership() {
        win(9, Duration.ZERO);
        leader.continueByRaft(10, Duration.ZERO);
        win(11, Duration.ZERO);

        assertThat(leader.sinceEpoch(Duration.ZERO)).isEqualTo(9);
    }

    /** Voters that are cut off at stage 4 can lead under the epoch in between, despite Bully's lease. */
    @Test
    void aSkippedEpochIsABreak() {
        win(9, Duration.ZERO);
        win(11, Duration.ZERO);

        assertThat(leader.sinceEpoch(Duration.ZERO)).isEqualTo(11);
    }

    @Test
    void anExpiredLeaseIsABreak() {
        win(9, Duration.ZERO);
        leader.continueByRaft(10, Duration.ZERO);
        win(11, Bully.LEASE);

        assertThat(leader.sinceEpoch(Bully.LEASE)).isEqualTo(11);
    }

    private void win(long epoch, Duration now) {
        Claim claim = new Claim(epoch, 0, now);
        claim.sentAt = now;
        leader.begin(claim, Source.BULLY, now);
    }
}
