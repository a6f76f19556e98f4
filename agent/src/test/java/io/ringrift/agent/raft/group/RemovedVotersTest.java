package io.ringrift.agent.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemovedVotersTest {
    private static final Duration LEFT = Duration.ofHours(1);

    private final RemovedVoters removed = RemovedVoters.NONE.with("c", 7, LEFT).with("d", 8, LEFT);

    @Test
    void theOldestVersionCountsUntilItsNodeVotesAgain() {
        assertThat(removed.newestEntry(Set.of("a", "b")::contains, LEFT.plusMinutes(9)))
                .isEqualTo(7);
        assertThat(removed.newestEntry(Set.of("a", "b", "c")::contains, LEFT.plusMinutes(9)))
                .isEqualTo(8);
    }

    @Test
    void aVoterThatStaysAwayIsForgotten() {
        Duration later = LEFT.plus(RemovedVoters.REMEMBERED);

        assertThat(removed.newestEntry(Set.of("a", "b")::contains, later)).isEqualTo(Integer.MAX_VALUE);
        assertThat(removed.with("e", 8, later).byNode()).containsOnlyKeys("e");
    }
}
