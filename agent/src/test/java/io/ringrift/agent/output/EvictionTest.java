package io.ringrift.agent.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.output.Eviction.Candidate;
import io.ringrift.agent.output.Eviction.Fate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EvictionTest {
    private static final List<Candidate> FILES = List.of(
            file("old failure", Fate.FAILED, 10, 1),
            file("new failure", Fate.FAILED, 10, 2),
            file("new success", Fate.SUCCEEDED, 10, 4),
            file("old success", Fate.SUCCEEDED, 10, 3),
            file("quiet job", Fate.RUNNING, 5, 5),
            file("flood", Fate.RUNNING, 50, 6),
            file("deleted", Fate.GONE, 10, 7));

    private static Candidate file(String id, Fate fate, long bytes, long written) {
        return new Candidate(new AttemptKey(new ItemKey(id, 0), 1), fate, bytes, written);
    }

    private static List<String> evicted(long room) {
        return Eviction.choose(FILES, room).stream()
                .map(file -> file.key().item().id())
                .toList();
    }

    @Test
    void withEnoughRoomOnlyTheOutputOfDeletedItemsGoes() {
        assertThat(evicted(95)).containsExactly("deleted");
    }

    @Test
    void successesGoFirstThenFloodsAndThenFailures() {
        assertThat(evicted(85)).containsExactly("deleted", "old success");
        assertThat(evicted(70)).containsExactly("deleted", "old success", "new success", "flood");
        assertThat(evicted(15)).containsExactly("deleted", "old success", "new success", "flood", "old failure");
        assertThat(evicted(0)).hasSameSizeAs(FILES);
    }

    @Test
    void aVoterThatLagsDoesNotTakeAnItemForGone() {
        AttemptKey key = new AttemptKey(new ItemKey("a", 1_000), 1);

        assertThat(Fate.of(key, Optional.empty(), 1_000)).isEqualTo(Fate.RUNNING);
        assertThat(Fate.of(key, Optional.empty(), 1_001)).isEqualTo(Fate.GONE);
    }
}
