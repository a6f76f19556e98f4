package io.ringrift.agent.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.DiskUse.Room;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DiskShareTest {
    private static final long MEBI = 1 << 20;

    @Test
    void aSmallStateFitsTwiceOnASmallVolume() {
        DiskShare share = new DiskShare(64 * MEBI, 0, MEBI / 2, 0);

        assertThat(share.keepsTwo()).isTrue();
        assertThat(share.room()).isEqualTo(Room.ENOUGH);
        assertThat(share.logLimit()).isEqualTo(8 * MEBI);
    }

    @Test
    void aRestoreHasFewerSnapshotsOnlyWhileHalfOfTheVolumeIsFree() {
        assertThat(new DiskShare(3_072 * MEBI, 1_024 * MEBI, MEBI, 512 * MEBI).restoreLogLimit())
                .isEqualTo(128 * MEBI);
        assertThat(new DiskShare(256 * MEBI, 0, MEBI, 0).restoreLogLimit()).isEqualTo(16 * MEBI);
        assertThat(new DiskShare(2_000 * MEBI, 2_096 * MEBI, MEBI, 512 * MEBI).restoreLogLimit())
                .isEqualTo(8 * MEBI);
    }

    @Test
    void whatItSaysStaysTheSameWhileTheLogGrowsAndIsPurged() {
        for (long log = 0; log < 48; log++) {
            DiskShare share = new DiskShare((64 - log) * MEBI, log * MEBI, MEBI, 0);

            assertThat(share.room()).isEqualTo(Room.ENOUGH);
            assertThat(share.logLimit()).isEqualTo(8 * MEBI);
        }
    }

    @Test
    void aSnapshotCostsNoMoreThanTheLogBeforeIt() {
        assertThat(new DiskShare(1024 * MEBI, 0, 24 * MEBI, 0).logLimit()).isEqualTo(24 * MEBI);
    }

    /** From where on the disk is told of, nothing is added, and nothing is written. */
    @Test
    void theLessThereIsTheLessMayBeWritten() {
        assertThat(new DiskShare(200 * MEBI, 0, 20 * MEBI, 0).room()).isEqualTo(Room.ENOUGH);
        assertThat(new DiskShare(80 * MEBI, 0, 20 * MEBI, 0).room()).isEqualTo(Room.LOW);
        assertThat(new DiskShare(60 * MEBI, 0, 20 * MEBI, 0).room()).isEqualTo(Room.SHORT);
        assertThat(new DiskShare(2 * MEBI, 200 * MEBI, 20 * MEBI, 0).room()).isEqualTo(Room.NONE);
    }

    /** While nothing is refused, what comes next fits at the worst moment too. */
    @Test
    void whatIsTakenFits() {
        for (long volume = 16; volume < 1024; volume += 7) {
            for (long snapshot = 0; snapshot < 48; snapshot++) {
                DiskShare share = new DiskShare(volume * MEBI, 0, snapshot * MEBI, 0);
                int kept = share.keepsTwo() ? 2 : 1;
                long most = (kept + 1) * share.snapshot() + kept * share.logLimit() + 2L * LogLimits.SEGMENT;

                assertThat(share.room() == Room.SHORT || most < volume * MEBI).isTrue();
            }
        }
    }
}
