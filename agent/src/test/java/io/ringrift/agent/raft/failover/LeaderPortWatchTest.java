package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderPortWatchTest {
    private static final Duration LONG = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofMillis(2);

    private final LeaderPortWatch watch = new LeaderPortWatch();

    @Test
    void aRefusalMeansDeathOnlyAfterThePortWorked() {
        assertThat(watch.refused()).contains(LeaderPortWatch.PAUSE);
        assertThat(watch.ended(SHORT)).contains(Duration.ZERO);
        assertThat(watch.refused()).isEmpty();
    }

    @Test
    void twoConnectionsThatAProxyClosesAtOnceMeanDeath() {
        watch.ended(LONG);
        assertThat(watch.ended(SHORT)).contains(Duration.ZERO);
        assertThat(watch.ended(SHORT)).isEmpty();
    }

    @Test
    void idleTimeoutsAndSingleResetsMeanNothing() {
        for (int i = 0; i < 10; i++) {
            assertThat(watch.ended(LONG)).isPresent();
            assertThat(watch.ended(SHORT)).isPresent();
        }
    }

    @Test
    void aProxyThatNeverLetsAConnectionThroughCausesNeitherElectionsNorABusyLoop() {
        watch.ended(SHORT);
        for (int i = 0; i < 10; i++) {
            assertThat(watch.ended(SHORT)).contains(LeaderPortWatch.PAUSE);
        }
    }
}
