package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AdaptiveElectionTimeoutTest {
    private final AdaptiveElectionTimeout adaptiveElectionTimeout =
            new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT));

    @Test
    void voterThatHearsInTimeBearsNoSilence() {
        for (int beat = 0; beat < 1_000; beat++) {
            adaptiveElectionTimeout.followerSaw(millis(40), millis(40L * beat));
        }

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(75), millis(40_075)))
                .isFalse();
    }

    @Test
    void silenceIsBorneForTwiceTheLongestThatEnded() {
        adaptiveElectionTimeout.followerSaw(millis(180), millis(1_000));
        adaptiveElectionTimeout.followerSaw(millis(40), millis(1_040));

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(359), millis(1_400)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerates(millis(360), millis(1_400)))
                .isFalse();
    }

    @Test
    void aPauseOfOneSecondIsToleratedUntilTenSecondsAfterARestore() {
        adaptiveElectionTimeout.restoring(millis(1_000));

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(999), millis(10_999)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.leaderTolerates(millis(999), 0, millis(10_999)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerates(millis(1_000), millis(10_999)))
                .isFalse();
        assertThat(adaptiveElectionTimeout.followerTolerates(millis(75), millis(11_000)))
                .isFalse();
    }

    @Test
    void noSilenceIsBorneForLongerThanASecond() {
        adaptiveElectionTimeout.followerSaw(millis(900), millis(1_000));

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(999), millis(2_000)))
                .isTrue();
        assertThat(adaptiveElectionTimeout.followerTolerates(millis(1_000), millis(2_000)))
                .isFalse();
    }

    @Test
    void silenceOfWhoWasGoneTeachesNothing() {
        adaptiveElectionTimeout.followerSaw(millis(4_000), millis(5_000));

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(100), millis(5_100)))
                .isFalse();
    }

    @Test
    void quietMinuteMakesItForget() {
        adaptiveElectionTimeout.followerSaw(millis(300), millis(1_000));
        for (int second = 2; second < 70; second++) {
            adaptiveElectionTimeout.followerSaw(millis(40), millis(1_000L * second));
            if (second < 30) {
                assertThat(adaptiveElectionTimeout.followerTolerates(millis(500), millis(1_000L * second)))
                        .as("after %d s", second)
                        .isTrue();
            }
        }

        assertThat(adaptiveElectionTimeout.followerTolerates(millis(100), millis(70_000)))
                .isFalse();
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
        assertThat(adaptiveElectionTimeout.followerTolerates(millis(100), millis(2_000)))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(
            value = RaftProfile.class,
            names = {"STEADY", "THROTTLED"})
    void otherProfilesKeepTheirTimes(RaftProfile profile) {
        AdaptiveElectionTimeout fixed = new AdaptiveElectionTimeout(RaftTimes.of(profile));
        fixed.followerSaw(millis(900), millis(1_000));

        assertThat(fixed.followerTolerates(millis(100), millis(1_100))).isFalse();
        assertThat(fixed.leaderTolerates(millis(100), millis(100), millis(1_100)))
                .isFalse();
    }

    @Test
    void thePatientProfileToleratesTheFirstSilenceAndNeverGrows() {
        AdaptiveElectionTimeout patient = new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.PATIENT));

        assertThat(patient.followerTolerates(millis(2_000), millis(5_000))).isTrue();
        assertThat(patient.leaderTolerates(millis(2_000), millis(20), millis(5_000)))
                .isTrue();

        patient.followerSaw(millis(2_000), millis(5_000));

        assertThat(patient.followerTolerates(millis(2_300), millis(8_000))).isFalse();
        assertThat(patient.leaderTolerates(millis(2_300), millis(20), millis(8_000)))
                .isFalse();
    }

    @Test
    void thePatientProfileHasTheLeaseThatOlderVotersWaitFor() {
        assertThat(RaftTimes.of(RaftProfile.PATIENT).lease())
                .isEqualTo(RaftTimes.of(RaftProfile.THROTTLED).lease());
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
