package io.ringrift.operator.podupdate;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.PlacementStatus.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MoveHistoryTest {

    private static final Placement CROWDED = new Placement(Map.of("w-0", "a", "w-1", "a"), Map.of());

    private final MoveHistory tried = new MoveHistory(List.of(move("b", 0)));

    @Test
    void aMoveIsRepeatedOnlyForOtherNodesAndOnlyAFewTimesADay() {
        assertThat(tried.at(CROWDED).allows(move("b", 1_000))).isFalse();
        assertThat(tried.allows(move("c", 0))).isTrue();

        MoveHistory often = tried.with(move("c", 1)).with(move("d", 2));
        assertThat(often.allows(move("e", 23))).isFalse();
        assertThat(often.allows(move("e", 24))).isTrue();
    }

    @Test
    void onlyABetterPlacementCountsAsAGain() {
        assertThat(tried.at(new Placement(Map.of("w-0", "a"), Map.of()))).isEqualTo(tried);
        assertThat(tried.at(new Placement(Map.of("w-0", "a", "w-1", "b"), Map.of()))
                        .moves())
                .isEmpty();
    }

    private static Move move(String freeNode, int hour) {
        return MoveHistory.move(
                CROWDED,
                List.of(new Placement.Room(freeNode, Optional.empty())),
                Instant.EPOCH.plus(Duration.ofHours(hour)));
    }
}
