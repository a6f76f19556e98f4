package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Stores the records of sweeps, and keeps their counts current. It ignores the items that belong to no sweep. */
public final class SweepTable {
    /** The heap of one record at most, with its counts. The state's limit leaves it out, because records are few. */
    public static final int RECORD_BYTES = 3_500;

    private static final Comparator<Sweep> BY_CHANGE =
            Comparator.comparingLong(Sweep::changedMillis).thenComparing(Sweep::name);

    private final Supplier<SweepLimits> limits;
    private final Map<String, Sweep> records = new TreeMap<>();
    private final Map<String, SweepUsage> usages = new HashMap<>();
    private final SweepUsage unused = new SweepUsage();

    /** The records that have no items, and so expire. */
    private final NavigableSet<Sweep> empty = new TreeSet<>(BY_CHANGE);

    public SweepTable(Supplier<SweepLimits> limits) {
        this.limits = limits;
    }

    public Optional<Sweep> find(String name) {
        return Optional.ofNullable(records.get(name));
    }

    /** By name. */
    public Collection<Sweep> all() {
        return records.values();
    }

    public long itemCount(String name) {
        return usage(name).count;
    }

    public long pinnedBytes(String name) {
        return usage(name).pinnedBytes();
    }

    public void put(Sweep sweep) {
        remove(sweep.name());
        records.put(sweep.name(), sweep);
        if (itemCount(sweep.name()) == 0) {
            empty.add(sweep);
        }
    }

    public void remove(String name) {
        Sweep before = records.remove(name);
        if (before != null) {
            empty.remove(before);
        }
    }

    /** The record without items that has not changed for longest. */
    public Optional<Sweep> oldestEmpty() {
        return empty.isEmpty() ? Optional.empty() : Optional.of(empty.first());
    }

    /** The record that is missed least: one without items, or else the oldest that has nothing pinned in the heap, if possible without holds. */
    public Optional<Sweep> nextToDrop() {
        return oldestEmpty()
                .or(() -> all().stream()
                        .filter(sweep -> pinnedBytes(sweep.name()) == 0)
                        .min(Comparator.comparing(
                                        (Sweep sweep) -> usage(sweep.name()).hasHolds())
                                .thenComparing(BY_CHANGE)));
    }

    public void link(WorkSummary item) {
        if (item.isOfSweep()) {
            SweepUsage usage = usages.computeIfAbsent(item.sweep(), name -> new SweepUsage());
            usage.count(item, 1);
            if (usage.count == 1) {
                find(item.sweep()).ifPresent(empty::remove);
            }
        }
    }

    public void unlink(WorkSummary item) {
        if (item.isOfSweep()) {
            SweepUsage usage = usages.get(item.sweep());
            usage.count(item, -1);
            if (usage.count == 0) {
                usages.remove(item.sweep());
                find(item.sweep()).ifPresent(empty::add);
            }
        }
    }

    public void noteEnded(WorkItem item) {
        change(
                item,
                item.changedMillis(),
                sweep -> item.status() == WorkItem.Status.COMPLETED
                        ? sweep.withResultBytes(item.outcome().length)
                        : sweep);
    }

    public void noteFailedAttempt(WorkItem item, String error, long now) {
        change(
                item,
                now,
                sweep -> sweep.withFailures(new Sweep.Failures(sweep.failures().attempts() + 1, item.id(), error)));
    }

    /**
     * @param counter the value of the end counter
     * @param expired whether its retention was over, so that a submitter expects it to run again
     */
    public void noteForgotten(WorkSummary item, long counter, boolean expired, long now) {
        change(item, now, sweep -> ItemCounts.afterForgetting(sweep, item, counter, expired, limits.get()));
    }

    /** Whoever deletes the last item frees the name. */
    public void noteDeleted(WorkSummary item, long now) {
        change(item, now, sweep -> ItemCounts.afterDeleting(sweep, item, limits.get()));
        if (item.isOfSweep() && itemCount(item.sweep()) == 0) {
            remove(item.sweep());
        }
    }

    /** The records as they would be after these items were deleted. Nothing changes. */
    public Collection<Sweep> afterDeleting(List<? extends WorkSummary> items) {
        Map<String, Sweep> records = new LinkedHashMap<>();
        all().forEach(sweep -> records.put(sweep.name(), sweep));
        items.forEach(item -> records.computeIfPresent(
                item.sweep(), (name, sweep) -> ItemCounts.afterDeleting(sweep, item, limits.get())));
        return records.values();
    }

    public void noteReader(String name, long now) {
        find(name)
                .ifPresent(sweep ->
                        put(sweep.withReadUntilMillis(now + limits.get().readerMillis())));
    }

    /** Nobody could send a request between these times, so the collectors of then still count. */
    public void renewReaders(long since, long now) {
        all().stream()
                .filter(sweep -> sweep.readUntilMillis() > since)
                .toList()
                .forEach(sweep -> noteReader(sweep.name(), now));
    }

    public SweepUsage usage(String name) {
        return usages.getOrDefault(name, unused);
    }

    private void change(WorkSummary item, long now, UnaryOperator<Sweep> change) {
        if (item.isOfSweep()) {
            find(item.sweep()).ifPresent(sweep -> put(change.apply(sweep).withChangedMillis(now)));
        }
    }
}
