package io.ringrift.agent.gateway.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkMetricsTest {
    @Test
    void typesBeyondAHundredShareOneLabel() {
        List<TypeCounts> types = IntStream.range(0, 500)
                .mapToObj(i -> new TypeCounts(TypeRule.none("t" + i), List.of(3L, 0L, 1L, 0L, 0L, 0L), 2, i * 1_000L))
                .toList();

        assertThat(WorkMetrics.items(types))
                .hasSize(101 * 7)
                .containsEntry(Tags.of("type", "t0", "status", "claimable"), 2.0)
                .containsEntry(Tags.of("type", "(other)", "status", "not_yet"), 400.0);
        assertThat(WorkMetrics.oldest(types)).hasSize(101).containsEntry(Tags.of("type", "(other)"), 499.0);
    }
}
