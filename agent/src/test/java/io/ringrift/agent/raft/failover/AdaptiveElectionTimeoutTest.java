package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AdaptiveElectionTimeoutTest {
    private final AdaptiveElectionTimeout adaptiveElectionTimeout =
            new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT));

    @Test
    void voterThatHearsInTimeBearsNoSilence() {
        for (int beat = 0; beat < 1_000; beat++) {
            adaptiveElectionTimeout.followerSaw(millis(40), millis(40L * beat));
        }

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(40_075))).isLessThanOrEqualTo(millis(75));
    }

    @Test
    void silenceIsBorneForTwiceTheLongestThatEnded() {
        adaptiveElectionTimeout.followerSaw(millis(180), millis(1_000));
        adaptiveElectionTimeout.followerSaw(millis(40), millis(1_040));

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(1_400))).isGreaterThan(millis(359));
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(1_400))).isLessThanOrEqualTo(millis(360));
    }

    @Test
    void aPauseOfOneSecondIsToleratedUntilTenSecondsAfterARestore() {
        adaptiveElectionTimeout.restoring(millis(1_000));

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(10_999))).isGreaterThan(millis(999));
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(999), 0, millis(10_999)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(10_999))).isLessThanOrEqualTo(millis(1_000));
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(11_000))).isLessThanOrEqualTo(millis(75));
    }

    @Test
    void noSilenceIsBorneForLongerThanASecond() {
        adaptiveElectionTimeout.followerSaw(millis(900), millis(1_000));

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(2_000))).isGreaterThan(millis(999));
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(2_000))).isLessThanOrEqualTo(millis(1_000));
    }

    @Test
    void silenceOfWhoWasGoneTeachesNothing() {
        adaptiveElectionTimeout.followerSaw(millis(4_000), millis(5_000));

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(5_100))).isLessThanOrEqualTo(millis(100));
    }

    @Test
    void quietMinuteMakesItForget() {
        adaptiveElectionTimeout.followerSaw(millis(300), millis(1_000));
        for (int second = 2; second < 70; second++) {
            adaptiveElectionTimeout.followerSaw(millis(40), millis(1_000L * second));
            if (second < 30) {
                assertThat(adaptiveElectionTimeout.followerTolerance(millis(1_000L * second)))
                        .as("after %d s", second)
                        .isGreaterThan(millis(500));
            }
        }

        assertThat(adaptiveElectionTimeout.followerTolerance(millis(70_000))).isLessThanOrEqualTo(millis(100));
    }

    @Test
    void whileOneFollowerIsGoneAnotherMayBeLateForASecond() {
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(3_000), millis(20), millis(5_000)))
                .isFalse();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(900), millis(20), millis(5_000)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(1_000), millis(20), millis(5_100)))
                .isFalse();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(200), millis(20), millis(7_000)))
                .isFalse();
    }

    @Test
    void whoWasNotAskedIsNotBlamed() {
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(400), millis(400), millis(1_000)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(400), millis(20), millis(1_000)))
                .isFalse();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(1_000), millis(1_000), millis(1_000)))
                .isFalse();
    }

    @Test
    void gapThatALeaderSawKeepsItInOfficeButDelaysNoElection() {
        adaptiveElectionTimeout.leaderSaw(millis(300), millis(1_000));

        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(500), millis(20), millis(2_000)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(2_000))).isLessThanOrEqualTo(millis(100));
    }

    @Test
    void aLeaderRequestsToleranceOnlyWhileAnUnfencedClientAsks() {
        assertThat(adaptiveElectionTimeout.requested(0)).isZero();

        adaptiveElectionTimeout.unfencedClientHeard(millis(1_000));

        assertThat(adaptiveElectionTimeout.requested(millis(2_999))).hasMillis(700);
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(699), millis(20), millis(2_999)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerance(millis(2_999)))
                .as("of a standby's voter")
                .isZero();
        assertThat(adaptiveElectionTimeout.leastTolerated(millis(2_999)))
                .as("for a hanging disk")
                .isZero();
        assertThat(adaptiveElectionTimeout.requested(millis(3_000))).isZero();
    }

    @ParameterizedTest
    @EnumSource(
            value = RaftProfile.class,
            names = {"STEADY", "THROTTLED"})
    void otherProfilesKeepTheirTimes(RaftProfile profile) {
        AdaptiveElectionTimeout fixed = new AdaptiveElectionTimeout(RaftTimes.of(profile));
        fixed.followerSaw(millis(900), millis(1_000));
        fixed.unfencedClientHeard(millis(1_000));
        fixed.grant(700);

        assertThat(fixed.requested(millis(1_100))).isZero();
        assertThat(fixed.followerTolerance(millis(1_100))).isLessThanOrEqualTo(millis(100));
        assertThat(fixed.leaderTolerates(millis(100), millis(100), millis(1_100)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, 500, true", "true, 20, false", "true, 900, false", "false, 500, false"})
    void aLeadersPauseIsExcusedBrieflyAndOnlyWithinItsRequest(boolean unfenced, long pauseMillis, boolean excused) {
        if (unfenced) {
            adaptiveElectionTimeout.unfencedClientHeard(0);
        }
        adaptiveElectionTimeout.leaderPaused(millis(pauseMillis), millis(1_000));

        assertThat(adaptiveElectionTimeout.isToleratingPauses(millis(2_900))).isEqualTo(excused);
        assertThat(adaptiveElectionTimeout.isToleratingPauses(millis(3_000))).isFalse();
    }

    @Test
    void thePatientProfileToleratesTheFirstSilenceAndNeverGrows() {
        AdaptiveElectionTimeout patient = new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.PATIENT));

        assertThat(patient.followerTolerance(millis(5_000))).isGreaterThan(millis(2_000));
        assertThat(patient.leaderTolerates(millis(2_000), millis(20), millis(5_000)))
                .isTrue();

        patient.followerSaw(millis(2_000), millis(5_000));

        assertThat(patient.followerTolerance(millis(8_000))).isLessThanOrEqualTo(millis(2_300));
        assertThat(patient.leaderTolerates(millis(2_300), millis(20), millis(8_000)))
                .isFalse();
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
