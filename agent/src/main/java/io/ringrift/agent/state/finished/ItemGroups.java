package io.ringrift.agent.state.finished;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finished items in sorted groups, with what each group takes. */
public final class ItemGroups<K> {
    /** The heap of one group, and of the counts of a type that has no other items. */
    private static final Usage OF_A_GROUP = new Usage(0, 600);

    private final Function<K, Comparator<? super FinishedItem>> order;
    private final Map<K, Group> groups = new HashMap<>();
    private Usage usage = Usage.NONE;

    /** It is never empty. */
    public static final class Group implements Iterable<FinishedItem> {
        private final SortedChunks<FinishedItem> items;
        private Usage usage = Usage.NONE;

        private Group(Comparator<? super FinishedItem> order) {
            items = new SortedChunks<>(order);
        }

        public Usage usage() {
            return usage;
        }

        public FinishedItem first() {
            return items.first().orElseThrow();
        }

        public Stream<FinishedItem> descending() {
            return items.descending();
        }

        @Override
        public Iterator<FinishedItem> iterator() {
            return items.iterator();
        }
    }

    ItemGroups(Function<K, Comparator<? super FinishedItem>> order) {
        this.order = order;
    }

    void add(K key, FinishedItem item) {
        Group group = groups.computeIfAbsent(key, same -> new Group(order.apply(key)));
        Usage more = Usage.of(item);
        group.items.add(item);
        group.usage = group.usage.plus(more);
        usage = usage.plus(more);
    }

    void remove(K key, FinishedItem item) {
        Group group = groups.get(key);
        Usage less = Usage.of(item);
        group.items.remove(item);
        group.usage = group.usage.minus(less);
        usage = usage.minus(less);
        if (group.items.size() == 0) {
            groups.remove(key);
        }
    }

    /** What all groups take together. */
    public Usage usage() {
        return usage.plus(OF_A_GROUP.times(groups.size()));
    }

    /** A view. */
    public Map<K, Group> all() {
        return Collections.unmodifiableMap(groups);
    }
}
