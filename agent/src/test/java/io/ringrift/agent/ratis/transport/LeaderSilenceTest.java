package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.RaftTimes;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderSilenceTest {
    private final LeaderSilence silence =
            new LeaderSilence(new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT)));

    @BeforeEach
    void leaderThatIsLateAtTimes() {
        silence.heard("a", 3, millis(0));
        silence.heard("a", 3, millis(200));
    }

    @Test
    void nobodyStandsWhileTheLeaderIsLate() {
        assertThat(silence.isBorne("b", 3, millis(590))).isTrue();
        assertThat(silence.isBorne("b", 3, millis(601))).isFalse();
    }

    @Test
    void whoKnowsOfALaterTermIsHeard() {
        assertThat(silence.isBorne("b", 4, millis(300))).isFalse();
    }

    @Test
    void leaderItselfMayStand() {
        assertThat(silence.isBorne("a", 3, millis(300))).isFalse();
    }

    @Test
    void newLeaderIsNotBlamedForTheTimeBeforeIt() {
        LeaderSilence fresh = new LeaderSilence(new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT)));
        fresh.heard("a", 3, millis(0));
        fresh.heard("b", 4, millis(300));

        assertThat(fresh.isBorne("c", 4, millis(400))).isFalse();
    }

    @Test
    void leaderThatWasDeposedTooEarlyTeaches() {
        LeaderSilence fresh = new LeaderSilence(new AdaptiveElectionTimeout(RaftTimes.of(RaftProfile.DEFAULT)));
        fresh.heard("a", 3, millis(0));
        fresh.heard("b", 4, millis(300));
        fresh.heard("a", 3, millis(350));

        assertThat(fresh.isBorne("c", 4, millis(900))).isTrue();
    }

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
