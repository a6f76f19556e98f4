package io.ringrift.agent.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskStallTest {
    private final DiskStall stall = new DiskStall();

    @Test
    void anEntryThatWaitsForFiveSecondsIsAStallUntilAnythingIsStored() {
        assertThat(look(7, 8, 100)).isFalse();
        assertThat(look(7, 9, 104)).isFalse();
        assertThat(look(7, 9, 105)).isTrue();
        assertThat(look(8, 9, 106)).isFalse();
    }

    @Test
    void aDiskThatIsAlwaysBehindButMovesOnIsOnlySlow() {
        for (long index = 0; index < 10; index++) {
            assertThat(look(index, index + 50, 8 * index)).isFalse();
            assertThat(look(index, index + 50, 8 * index + 4)).isFalse();
        }
    }

    @Test
    void timeAtRestDoesNotCount() {
        assertThat(look(7, 7, 0)).isFalse();
        assertThat(look(7, 7, 60)).isFalse();
        assertThat(look(7, 8, 61)).isFalse();
    }

    @Test
    void theFirstEntryOfALogCountsToo() {
        assertThat(look(-1, 0, 0)).isFalse();
        assertThat(look(-1, 0, 5)).isTrue();
    }

    @Test
    void aLeaderGetsOneSecondUnlessTheFollowerOrItsOwnProcessIsSlowToo() {
        assertThat(DiskStall.leaderLimit(Duration.ofMillis(3), Duration.ofMillis(600)))
                .hasSeconds(1);
        assertThat(DiskStall.leaderLimit(Duration.ofMillis(700), Duration.ofMillis(600)))
                .hasMillis(3_500);
        assertThat(DiskStall.leaderLimit(Duration.ofMillis(3), Duration.ofSeconds(4)))
                .hasSeconds(4);
    }

    private boolean look(long stored, long due, long seconds) {
        return stall.look(
                stored, due, Duration.ZERO, Duration.ofSeconds(seconds).toNanos());
    }
}
