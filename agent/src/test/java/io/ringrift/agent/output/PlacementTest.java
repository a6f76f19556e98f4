package io.ringrift.agent.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementTest {
    @Test
    void theItemsOfASweepAreSpreadEvenly() {
        List<String> voters = List.of("demo-0", "demo-1", "demo-2", "demo-3", "demo-4");

        Map<String, Long> copies = IntStream.range(0, 5_000)
                .mapToObj(i -> Placement.order("sweep-" + i, voters))
                .flatMap(order -> order.stream().limit(Placement.COPIES))
                .collect(Collectors.groupingBy(voter -> voter, Collectors.counting()));

        assertThat(copies.values()).hasSize(5).allMatch(count -> count > 1_700 && count < 2_300, copies.toString());
    }
}
