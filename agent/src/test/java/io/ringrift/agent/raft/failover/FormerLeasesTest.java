package io.ringrift.agent.raft.failover;

import static io.ringrift.agent.raft.failover.FormerLeases.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.raft.failover.FormerLeases.Vote;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FormerLeasesTest {
    private static final long LONG_AGO = millis(-10_000);

    private final FormerLeases leases = peer(RaftProfile.DEFAULT, LONG_AGO);

    @ParameterizedTest
    @EnumSource
    void votersOfOneProfileWaitOnlyForItsLease(RaftProfile profile) {
        FormerLeases voter = peer(profile, LONG_AGO);
        FormerLeases candidate = peer(profile, LONG_AGO);
        long lease = voter.ownMillis();
        voter.support(lease, 0, 0);

        Vote vote = voter.vote(millis(10));
        candidate.granted(7, vote.leaseLeft(), millis(10));

        assertThat(vote.hold()).isZero();
        assertThat(candidate.expiry(7, millis(20))).isEqualTo(millis(lease) * 11 / 10);
        assertThat(lease).isLessThanOrEqualTo(RaftTimes.LONGEST_LEASE.toMillis());
    }

    @Test
    void anExpiredLeaseIsNotTakenForAnUnknownOne() {
        assertThat(leases.vote(0).leaseLeft()).isOne();
    }

    @Test
    void theLatestLeaseOfAnyElectorCounts() {
        leases.contact(0);
        leases.granted(7, millis(5), millis(10));
        assertThat(leases.expiry(7, millis(30))).as("its own").isEqualTo(millis(66));
        leases.granted(7, millis(60), millis(20));
        assertThat(leases.expiry(7, millis(30))).isEqualTo(millis(80));
    }

    @Test
    void neitherItsOwnLeadNorADeposedLeaderNorALateVoteDelaysASuccessor() {
        leases.granted(7, 50, 300);
        leases.contact(410);
        leases.support(400, 100, 420);
        leases.granted(7, UNKNOWN, 430);
        assertThat(leases.expiry(7, 400)).isEqualTo(350);
    }

    @Test
    void anExtensionIsLimitedAndHoldsVotesBack() {
        assertThat(leases.support(60, 60_000, 0)).isEqualTo(LeaseExtension.MOST_MILLIS);
        assertThat(leases.support(60, -1, 0)).isZero();
        assertThat(leases.vote(0)).isEqualTo(new Vote(millis(275), millis(66)));
        assertThat(leases.vote(millis(300))).isEqualTo(new Vote(0, millis(41)));
    }

    @Test
    void votesOfAnotherTermSayNothing() {
        leases.granted(7, 900, 300);
        assertThat(leases.expiry(8, 400)).isEqualTo(400 + millis(66));
        leases.granted(8, 10, 350);
        leases.granted(7, 900, 360);
        assertThat(leases.expiry(8, 400)).isEqualTo(360);
    }

    /** The follower that supported the lease may restart, and then runs itself or votes. */
    @Test
    void noSuccessorActsDuringALeaseOfAnyProfile() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            long lease = RaftTimes.of(anyProfile(random)).lease().toMillis();
            long received = random.nextLong(millis(100));
            FormerLeases follower = peer(anyProfile(random), LONG_AGO);
            long extension = follower.support(random.nextBoolean() ? lease : UNKNOWN, random.nextLong(400), received);
            if (random.nextBoolean()) {
                follower = peer(anyProfile(random), received);
            }

            long cast = received + random.nextLong(millis(400));
            FormerLeases candidate = peer(anyProfile(random), LONG_AGO);
            Vote vote = follower.vote(cast);
            long arrived = cast + vote.hold() + random.nextLong(millis(5));
            candidate.granted(2, random.nextBoolean() ? vote.leaseLeft() : UNKNOWN, arrived);
            long asOnlyVoter = follower.expiry(2, cast);
            follower.granted(2, 1, cast);

            for (long acts : new long[] {candidate.expiry(2, arrived), follower.expiry(2, cast), asOnlyVoter}) {
                assertThat(acts).as("round %d", round).isGreaterThan(millis(extension + lease));
            }
        }
    }

    private static RaftProfile anyProfile(Random random) {
        return List.of(RaftProfile.values()).get(random.nextInt(RaftProfile.values().length));
    }

    private static FormerLeases peer(RaftProfile profile, long started) {
        return new FormerLeases(RaftTimes.of(profile), started);
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
