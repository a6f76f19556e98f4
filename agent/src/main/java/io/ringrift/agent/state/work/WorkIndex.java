package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Finds the work that is next for something, in logarithmic time. */
public final class WorkIndex {
    /** Finished work is kept so long, so that one can look up what became of it, */
    public static final long KEPT_MILLIS = 24 * 60 * 60 * 1000L;

    /** and so many pieces of it at most. */
    public static final int KEPT_ITEMS = 10_000;

    private static final Comparator<WorkItem> BY_URGENCY =
            Comparator.comparingInt((WorkItem item) -> -item.priority()).thenComparingLong(WorkItem::sequence);
    private static final Comparator<WorkItem> BY_START = Comparator.comparingLong(
                    (WorkItem item) -> item.lease().notBeforeMillis())
            .thenComparingLong(WorkItem::sequence);
    private static final Comparator<WorkItem> BY_DEADLINE =
            Comparator.comparingLong(WorkItem::deadlineMillis).thenComparingLong(WorkItem::sequence);
    private static final Comparator<WorkItem> BY_CHANGE =
            Comparator.comparingLong(WorkItem::changedMillis).thenComparingLong(WorkItem::sequence);

    private final NavigableSet<WorkItem> pending = new TreeSet<>(BY_URGENCY);
    private final Map<String, NavigableSet<WorkItem>> pendingByType = new HashMap<>();
    /** What cannot be claimed yet, by the time from which on it can. */
    private final NavigableSet<WorkItem> later = new TreeSet<>(BY_START);

    /** The ids of the work that depends on that of an id. */
    private final Map<String, NavigableSet<String>> dependents = new HashMap<>();

    private final NavigableSet<WorkItem> held = new TreeSet<>(BY_DEADLINE);
    private final NavigableSet<WorkItem> finished = new TreeSet<>(BY_CHANGE);
    private final Map<Status, Long> counts = new EnumMap<>(Status.class);

    void add(WorkItem item) {
        counts.merge(item.status(), 1L, Long::sum);
        switch (item.status()) {
            case PENDING -> {
                if (item.isReady()) {
                    pending.add(item);
                    pendingByType
                            .computeIfAbsent(item.type(), type -> new TreeSet<>(BY_URGENCY))
                            .add(item);
                } else {
                    addLater(item);
                }
            }
            case CLAIMED, RUNNING -> held.add(item);
            case COMPLETED, FAILED, CANCELLED -> finished.add(item);
        }
    }

    void remove(WorkItem item) {
        counts.merge(item.status(), -1L, Long::sum);
        switch (item.status()) {
            case PENDING -> {
                if (item.isReady()) {
                    pending.remove(item);
                    removeFrom(pendingByType, item.type(), item);
                } else {
                    removeLater(item);
                }
            }
            case CLAIMED, RUNNING -> held.remove(item);
            case COMPLETED, FAILED, CANCELLED -> finished.remove(item);
        }
    }

    private void addLater(WorkItem item) {
        if (item.lease().notBeforeMillis() > 0) {
            later.add(item);
        }
        item.lease()
                .dependsOn()
                .forEach(id ->
                        dependents.computeIfAbsent(id, same -> new TreeSet<>()).add(item.id()));
    }

    private void removeLater(WorkItem item) {
        later.remove(item);
        item.lease().dependsOn().forEach(id -> removeFrom(dependents, id, item.id()));
    }

    private static <T> void removeFrom(Map<String, NavigableSet<T>> sets, String key, T element) {
        NavigableSet<T> set = sets.get(key);
        set.remove(element);
        if (set.isEmpty()) {
            sets.remove(key);
        }
    }

    /** The ids of the work that waits for that of this id; a copy, because whoever reads it changes it. */
    List<String> dependents(String id) {
        return List.copyOf(dependents.getOrDefault(id, Collections.emptyNavigableSet()));
    }

    /** What was to wait until now. */
    Optional<WorkItem> due(long now) {
        return later.isEmpty() || later.first().lease().notBeforeMillis() > now
                ? Optional.empty()
                : Optional.of(later.first());
    }

    /** What is claimed next: highest priority first, then what was added first. */
    Optional<WorkItem> best(Set<String> types) {
        if (types.isEmpty()) {
            return pending.isEmpty() ? Optional.empty() : Optional.of(pending.first());
        }
        return types.stream()
                .map(pendingByType::get)
                .filter(ofType -> ofType != null)
                .map(NavigableSet::first)
                .min(BY_URGENCY);
    }

    /** How much there is to be claimed of these types; none: of any type. */
    long pending(Set<String> types) {
        return types.isEmpty()
                ? pending.size()
                : types.stream()
                        .map(pendingByType::get)
                        .filter(ofType -> ofType != null)
                        .mapToLong(NavigableSet::size)
                        .sum();
    }

    Optional<WorkItem> overdue(long now) {
        return held.isEmpty() || held.first().deadlineMillis() > now ? Optional.empty() : Optional.of(held.first());
    }

    Optional<WorkItem> forgettable(long now) {
        boolean any = finished.size() > KEPT_ITEMS
                || (!finished.isEmpty() && finished.first().changedMillis() + KEPT_MILLIS <= now);
        return any ? Optional.of(finished.first()) : Optional.empty();
    }

    Optional<WorkItem> oldestFinished() {
        return finished.isEmpty() ? Optional.empty() : Optional.of(finished.first());
    }

    /** What somebody holds; a copy, because whoever reads it changes it. */
    List<WorkItem> held() {
        return List.copyOf(held);
    }

    OptionalLong nextDeadline() {
        long deadline = held.isEmpty() ? Long.MAX_VALUE : held.first().deadlineMillis();
        long start = later.isEmpty() ? Long.MAX_VALUE : later.first().lease().notBeforeMillis();
        long next = Math.min(deadline, start);
        return next == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(next);
    }

    /** In the order of {@link Status}; without the last one where there is none, as in the first version. */
    List<Long> counts() {
        List<Long> all = new ArrayList<>();
        for (Status status : Status.values()) {
            all.add(count(status));
        }
        return all.getLast() == 0 ? all.subList(0, all.size() - 1) : all;
    }

    long count(Status status) {
        return counts.getOrDefault(status, 0L);
    }
}
