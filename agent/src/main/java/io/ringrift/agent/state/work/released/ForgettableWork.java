package io.ringrift.agent.state.work.released;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * A set of finished items that may be forgotten, grouped by type and status. If space is short, the largest group loses
 * its oldest item, so a flood of one type leaves the others alone.
 */
final class ForgettableWork {
    private static final Comparator<WorkItem> BY_END =
            Comparator.comparingLong(item -> item.timeline().endNumber());
    private static final Comparator<Group> BY_AGE = Comparator.comparing(group -> group.items.first(), BY_END);

    private final Map<Key, Group> groups = new HashMap<>();
    private final NavigableSet<Group> byAge = new TreeSet<>(BY_AGE);
    private final NavigableSet<Group> bySize = new TreeSet<>(
            Comparator.comparingLong((Group group) -> -group.olderBytes()).thenComparing(BY_AGE));
    private long bytes;

    private record Key(String type, Status status) {}

    private static final class Group {
        private final NavigableSet<WorkItem> items = new TreeSet<>(BY_END);
        private long bytes;

        /** The newest item does not count, so one large result is not forgotten before anybody can read it. */
        long olderBytes() {
            return bytes - items.last().size();
        }
    }

    void add(WorkItem item) {
        update(item, item.size(), NavigableSet::add);
    }

    void remove(WorkItem item) {
        update(item, -item.size(), NavigableSet::remove);
    }

    long bytes() {
        return bytes;
    }

    Optional<WorkItem> oldest() {
        return first(byAge);
    }

    Optional<WorkItem> oldestOfLargestGroup() {
        return first(bySize);
    }

    private static Optional<WorkItem> first(NavigableSet<Group> sorted) {
        return sorted.isEmpty()
                ? Optional.empty()
                : Optional.of(sorted.first().items.first());
    }

    private void update(WorkItem item, long growth, BiConsumer<NavigableSet<WorkItem>, WorkItem> change) {
        Key key = new Key(item.type(), item.status());
        Group group = groups.computeIfAbsent(key, same -> new Group());
        if (!group.items.isEmpty()) {
            byAge.remove(group);
            bySize.remove(group);
        }
        change.accept(group.items, item);
        group.bytes += growth;
        bytes += growth;
        if (group.items.isEmpty()) {
            groups.remove(key);
        } else {
            byAge.add(group);
            bySize.add(group);
        }
    }
}
