package io.ringrift.agent.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final long MIB = 1L << 20;
    private static final DiskShare ROOMY = new DiskShare(3_400 * MIB, 600 * MIB, MIB, 500 * MIB);

    private static long purgeable(DiskShare disk, long logMebibytes, long snapshot, long slowestCommit) {
        return new LogRetention(disk, 100, logMebibytes * MIB, 120 * MIB)
                .purgeable(snapshot, slowestCommit, OptionalLong.empty());
    }

    @Test
    void theLogStaysOnlyForAVoterThatLacksIt() {
        assertThat(purgeable(ROOMY, 70, 9_000, 500)).isEqualTo(499);
        assertThat(purgeable(ROOMY, 70, 9_000, 9_500)).isEqualTo(9_000);
    }

    @Test
    void itGoesIfThatVoterNeedsACopyAnywayOrTheCopyIsSmaller() {
        assertThat(purgeable(ROOMY, 70, 9_000, 50)).isEqualTo(9_000);
        assertThat(purgeable(new DiskShare(3_900 * MIB, 100 * MIB, MIB, 20 * MIB), 70, 9_000, 500))
                .isEqualTo(9_000);
    }

    @Test
    void aVoterThatNeverReturnsFillsNeitherDiskNorHeap() {
        assertThat(purgeable(new DiskShare(500 * MIB, 600 * MIB, MIB, 500 * MIB), 70, 9_000, 500))
                .isEqualTo(9_000);
        assertThat(purgeable(ROOMY, 300, 9_000, 500)).isEqualTo(9_000);
        assertThat(purgeable(ROOMY, 70, 200_000, 500)).isEqualTo(200_000);
    }
}
