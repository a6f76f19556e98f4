package io.ringrift.agent.state.room;

import io.ringrift.agent.state.finished.ItemGroups;
import io.ringrift.agent.state.work.WorkQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the items that have to run although inputs fill their room: inputs are freed only by a dependant, which needs
 * all of its own. It follows the newest inputs, so that it finishes one dependant before it feeds the next.
 */
final class NeededInputs {
    /** How many of a group's newest inputs are followed. */
    private static final int FOLLOWED = 8;

    /** How many items may start at a time. */
    private static final int MAX_NEEDED = 16;

    /** Bounds the search in a large graph. */
    private static final int MAX_VISITED = 10_000;

    private NeededInputs() {}

    static Set<String> of(WorkQueue work, Stream<ItemGroups.Group> waiting) {
        Deque<String> next = waiting.limit(MAX_NEEDED)
                .flatMap(group -> group.descending().limit(FOLLOWED))
                .flatMap(input ->
                        work.archived().dependantsOf(input.id()).stream().limit(1))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<String> visited = new HashSet<>();
        Set<String> needed = new TreeSet<>();
        while (!next.isEmpty() && needed.size() < MAX_NEEDED && visited.size() < MAX_VISITED) {
            String id = next.removeFirst();
            if (visited.add(id)) {
                work.findUnfinished(id).ifPresent(item -> {
                    item.dependsOn().reversed().forEach(next::addFirst);
                    // One that runs stays in the list, or another would start in its place at once.
                    if (item.isReady() && work.archived().groupOf(item).isPresent()) {
                        needed.add(id);
                    }
                });
            }
        }
        return needed;
    }
}
