package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FormerLeasesTest {
    private final FormerLeases leases = new FormerLeases(100);

    @Test
    void theLatestContactOfAnyElectorCounts() {
        leases.contact(200);
        leases.granted(7, 150, 300);
        assertThat(leases.lastRenewal(7, 400)).as("its own").isEqualTo(200);
        leases.granted(7, 60, 310);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(250);
    }

    @Test
    void aStartCountsAsAContact() {
        assertThat(leases.silence(130)).isEqualTo(30);
    }

    @Test
    void neitherItsOwnLeadNorALateVoteCountsPastTheElection() {
        leases.granted(7, 50, 300);
        leases.contact(410);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(250);
        leases.granted(7, 0, 420);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(400);
    }

    @Test
    void anExtensionIsLimitedAndHoldsVotesBack() {
        assertThat(leases.extend(60_000, 100)).isEqualTo(LeaseExtension.MOST_MILLIS);
        assertThat(leases.extend(-1, 100)).isZero();
        assertThat(leases.extensionLeft(100)).isEqualTo(millis(275));
        assertThat(leases.silence(100 + millis(300))).isEqualTo(millis(25));
        assertThat(FormerLeases.afterUnknownRun(0).extensionLeft(0)).isEqualTo(millis(275));
    }

    @Test
    void aDeposedLeaderThatKeepsSendingDoesNotDelayItsSuccessor() {
        leases.granted(7, 150, 300);
        leases.extend(100, 500);
        assertThat(leases.lastRenewal(7, 400)).isEqualTo(150);
    }

    /** The follower that supported the lease either runs itself, or votes for a candidate that may be of any version. */
    @Test
    void noSuccessorActsDuringAnExtendedLease() {
        RaftTimes times = RaftTimes.of(RaftProfile.DEFAULT);
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            long sent = millis(1_000);
            long received = sent + random.nextLong(millis(100));
            FormerLeases follower = new FormerLeases(0);
            follower.contact(received);
            long granted = follower.extend(random.nextLong(400), received);
            long leaseEnd = sent + millis(granted) + times.lease().toNanos();

            long cast = received + random.nextLong(millis(400));
            long arrived = cast + follower.extensionLeft(cast) + random.nextLong(millis(5));
            FormerLeases candidate = new FormerLeases(0);
            candidate.granted(2, random.nextBoolean() ? follower.silence(cast) : 0, arrived);
            follower.granted(2, cast, cast);

            long wait = times.patience().toNanos();
            assertThat(candidate.lastRenewal(2, arrived) + wait)
                    .as("seed %d", seed)
                    .isGreaterThan(leaseEnd);
            assertThat(follower.lastRenewal(2, cast) + wait).as("seed %d", seed).isGreaterThan(leaseEnd);
        }
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void votesOfAnotherTermSayNothing() {
        leases.granted(7, 150, 300);
        assertThat(leases.lastRenewal(8, 400)).isEqualTo(400);
        leases.granted(8, 10, 350);
        leases.granted(7, 200, 360);
        assertThat(leases.lastRenewal(8, 400)).isEqualTo(340);
    }
}
