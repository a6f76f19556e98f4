package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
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
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds the work that is next for something, in logarithmic time. */
public final class WorkIndex {
    /** Finished jobs, and finished work before the upgrade, are kept so long, so that one can look up what became of it, */
    public static final long KEPT_MILLIS = 24 * 60 * 60 * 1000L;

    /** and so many pieces of it at most. */
    public static final int KEPT_ITEMS = 10_000;

    static final Comparator<WorkItem> BY_URGENCY =
            Comparator.comparingInt((WorkItem item) -> -item.priority()).thenComparingLong(WorkItem::sequence);
    private static final Comparator<WorkItem> BY_START = Comparator.comparingLong(
                    (WorkItem item) -> item.lease().notBeforeMillis())
            .thenComparingLong(WorkItem::sequence);
    private static final Comparator<WorkItem> BY_DEADLINE =
            Comparator.comparingLong(WorkItem::deadlineMillis).thenComparingLong(WorkItem::sequence);
    public static final Comparator<WorkItem> BY_CHANGE =
            Comparator.comparingLong(WorkItem::changedMillis).thenComparingLong(WorkItem::sequence);

    final RecentChanges changedTypes = new RecentChanges();

    private final Map<String, TypeIndex> byType = new HashMap<>();
    /** The best claimable item of each type, so that a claim of any type skips a paused one in one step. */
    private final NavigableSet<WorkItem> bestOfTypes = new TreeSet<>(BY_URGENCY);

    private long claimable;
    /** What cannot be claimed yet, by the time from which on it can. */
    private final NavigableSet<WorkItem> later = new TreeSet<>(BY_START);

    /** The ids of the work that depends on that of an id. */
    private final Map<String, NavigableSet<String>> dependents = new HashMap<>();

    private final NavigableSet<WorkItem> held = new TreeSet<>(BY_DEADLINE);

    /** The ids of the work that has failed while it waited for that of an id. */
    private final Map<String, NavigableSet<String>> failedDependents = new HashMap<>();

    private final Map<Status, Long> counts = new EnumMap<>(Status.class);

    /** @param inLane whether {@link ClaimLanes} has it */
    void add(WorkSummary summary, boolean inLane) {
        counts.merge(summary.status(), 1L, Long::sum);
        updateType(summary, 1, type -> type.add(summary, inLane));
        if (summary instanceof WorkItem item && item.status().isHeld()) {
            held.add(item);
        } else if (summary instanceof WorkItem item && isForLater(item)) {
            later.add(item);
        }
        dependentsLike(summary)
                .ifPresent(all -> summary.dependsOn()
                        .forEach(id ->
                                all.computeIfAbsent(id, same -> new TreeSet<>()).add(summary.id())));
    }

    void remove(WorkSummary summary) {
        counts.merge(summary.status(), -1L, Long::sum);
        updateType(summary, -1, type -> type.remove(summary));
        if (summary instanceof WorkItem item && item.status().isHeld()) {
            held.remove(item);
        } else if (summary instanceof WorkItem item && isForLater(item)) {
            later.remove(item);
        }
        dependentsLike(summary).ifPresent(all -> summary.dependsOn().forEach(id -> removeFrom(all, id, summary.id())));
    }

    private static boolean isForLater(WorkItem item) {
        return item.status() == Status.PENDING && item.lease().notBeforeMillis() > 0;
    }

    private void updateType(WorkSummary item, int step, Consumer<TypeIndex> update) {
        TypeIndex type = byType.computeIfAbsent(item.type(), name -> new TypeIndex());
        if (TypeIndex.isClaimable(item)) {
            claimable += step;
            type.best().ifPresent(bestOfTypes::remove);
            update.accept(type);
            type.best().ifPresent(bestOfTypes::add);
        } else {
            update.accept(type);
        }
        if (type.isEmpty()) {
            byType.remove(item.type());
        }
    }

    private Optional<Map<String, NavigableSet<String>>> dependentsLike(WorkSummary item) {
        return switch (item.status()) {
            case PENDING -> Optional.of(dependents);
            case FAILED -> Optional.of(failedDependents);
            case CLAIMED, RUNNING, COMPLETED, CANCELLED -> Optional.empty();
        };
    }

    private static <T> void removeFrom(Map<String, NavigableSet<T>> sets, String key, T element) {
        NavigableSet<T> set = sets.get(key);
        set.remove(element);
        if (set.isEmpty()) {
            sets.remove(key);
        }
    }

    /** The ids of the work that waits for that of this id; a copy, because whoever reads it changes it. */
    public List<String> dependents(String id) {
        return List.copyOf(dependents.getOrDefault(id, Collections.emptyNavigableSet()));
    }

    /** The ids of the work that has failed while it waited for that of this id. */
    Set<String> failedDependents(String id) {
        return failedDependents.getOrDefault(id, Collections.emptyNavigableSet());
    }

    /** What was to wait until now. */
    Optional<WorkItem> due(long now) {
        return later.isEmpty() || later.first().lease().notBeforeMillis() > now
                ? Optional.empty()
                : Optional.of(later.first());
    }

    /**
     * What is claimed next: highest priority first, then what was added first.
     *
     * @param open whether work of a type may be claimed now
     */
    Optional<WorkItem> best(Set<String> types, Predicate<String> open) {
        if (types.isEmpty()) {
            return bestOfTypes.stream().filter(item -> open.test(item.type())).findFirst();
        }
        return types.stream()
                .filter(open)
                .flatMap(name -> type(name).best().stream())
                .min(BY_URGENCY);
    }

    /** How many items of all types wait neither for a time nor for other work. */
    long claimable() {
        return claimable;
    }

    /** An empty index if there is no work of this type. */
    TypeIndex type(String name) {
        TypeIndex type = byType.get(name);
        return type == null ? new TypeIndex() : type;
    }

    Set<String> types() {
        return byType.keySet();
    }

    Optional<WorkItem> overdue(long now) {
        return held.isEmpty() || held.first().deadlineMillis() > now ? Optional.empty() : Optional.of(held.first());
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
