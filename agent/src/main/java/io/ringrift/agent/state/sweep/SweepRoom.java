package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkItem;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gives each sweep a share of the room that is still free, so neither one nor all of them can fill the state. A part of
 * the state is kept from all sweeps. Half of that part is lent to sweeps that could not go on otherwise.
 */
public final class SweepRoom {
    private static final int MAX_NAMED = 3;

    private final SweepTable table;
    private final Supplier<SweepLimits> limits;
    private final Budget budget;
    private final LongSupplier freeForWork;
    private final Predicate<String> waitsForReader;
    private long now;

    /** @param waitsForReader whether a sweep is behind under the rules in force */
    public SweepRoom(
            SweepTable table,
            Supplier<SweepLimits> limits,
            Budget budget,
            LongSupplier freeForWork,
            Predicate<String> waitsForReader) {
        this.waitsForReader = waitsForReader;
        this.table = table;
        this.limits = limits;
        this.budget = budget;
        this.freeForWork = freeForWork;
    }

    /** The state's time, by which collectors count as present or not. */
    public void advance(long millis) {
        now = millis;
    }

    /** Whether these items of one sweep can become pending. */
    public boolean fits(Collection<WorkItem> items) {
        WorkItem first = items.iterator().next();
        SweepUsage usage = table.usage(first.sweep());
        long more = items.stream().mapToLong(WorkItem::size).sum();
        boolean hasHold = first.timeline().holdMillis() > 0;
        boolean isExplicit = hasHold && !first.timeline().reading().isByDefault();
        int percent = isExplicit ? limits.get().heldItemPercent() : limits.get().itemPercent();
        boolean mayBorrow = usage.itemBytes + more <= limits.get().smallSweepBytes()
                || (items.size() == 1 && (usage.itemBytes == 0 || (hasHold && isNext(usage, first))));
        return isWithinShare(usage.itemBytes, more, percent) || (mayBorrow && more <= withLoan());
    }

    /** Whether an unfinished item of a sweep may grow by this much, for an error or its progress. */
    public boolean mayGrow(long more) {
        return more <= Math.max(free(), Math.min(limits.get().smallResultBytes(), withLoan()));
    }

    /** Whether an item that has ended without a hold can get one again. */
    public boolean mayHoldAgain(WorkItem ended) {
        SweepUsage usage = table.usage(ended.sweep());
        return resultFits(usage, ended.outcome().length)
                && isWithinShare(usage.itemBytes, ended.size(), limits.get().heldItemPercent());
    }

    /**
     * Whether an item keeps its hold if it ends with a result of this size. A collector that reads in order frees nothing
     * until it has the first results, so those may borrow.
     */
    public boolean keepsHold(WorkItem item, long bytes) {
        SweepUsage usage = table.usage(item.sweep());
        if (resultFits(usage, bytes)) {
            return true;
        }
        if (bytes > withLoan()) {
            return false;
        }
        long position = usage.withHold.isEmpty()
                ? 1
                : item.number() - usage.withHold.first().number() + 1;
        boolean isNeededSoon =
                position <= Math.max(1, withLoan() * limits.get().resultPercent() / 100 / Math.max(1, bytes));
        return bytes <= limits.get().smallResultBytes()
                || (isRead(item.sweep()) && (usage.held.isEmpty() || isNeededSoon));
    }

    /**
     * Whether a result stays at its worker for now. It does only while a collector is there, and can make room without
     * this result and without this worker.
     *
     * @param proposedBytes the results that are on their way through the log
     */
    public boolean mustWait(WorkItem item, long bytes, long proposedBytes) {
        SweepUsage usage = table.usage(item.sweep());
        if (item.timeline().holdMillis() == 0 || bytes <= limits.get().smallResultBytes() || !isRead(item.sweep())) {
            return false;
        }
        WorkItem next = usage.withHold.first();
        boolean needsWorker = next.status() == WorkItem.Status.PENDING && next.isReady();
        return (!usage.held.isEmpty() || proposedBytes > 0)
                && !isNext(usage, item)
                && !needsWorker
                && !keepsHold(item, bytes + proposedBytes);
    }

    /** Whether another result like the sweep's latest would exceed its share. */
    public boolean isBehind(String name) {
        SweepUsage usage = table.usage(name);
        return !usage.withHold.isEmpty()
                && !resultFits(usage, table.find(name).map(Sweep::resultBytes).orElse(0L));
    }

    /** Whether a collector that reads in order waits for this item. */
    public boolean isAwaited(WorkItem item) {
        SweepUsage usage = table.usage(item.sweep());
        return isRead(item.sweep())
                && (usage.held.isEmpty() || item.number() < usage.held.first().number());
    }

    public SweepCommands.Progress progress(Sweep sweep, long at) {
        SweepUsage usage = table.usage(sweep.name());
        return new SweepCommands.Progress(
                sweep,
                usage.byStatus(),
                usage.held.size(),
                usage.bytes,
                usage.pinnedBytes(),
                sweep.readUntilMillis() > at,
                waitsForReader.test(sweep.name()));
    }

    /** The most that one item of a sweep can get now. */
    public long withLoan() {
        return free() + kept() / 2;
    }

    /** The sweeps that have pinned most, largest first. */
    public List<String> largest() {
        return table.all().stream()
                .map(Sweep::name)
                .filter(name -> table.pinnedBytes(name) > 0)
                .sorted(Comparator.comparingLong(table::pinnedBytes).reversed())
                .limit(MAX_NAMED)
                .toList();
    }

    /** Sentences for a refusal, with a space before them; empty if no sweep holds room. */
    public String describeLargest() {
        List<String> names = largest();
        if (names.isEmpty()) {
            return "";
        }
        String first = names.getFirst();
        String release = table.usage(first).held.isEmpty()
                ? ""
                : "`ringrift work release --sweep " + first + "` lets its held results be forgotten, and ";
        return names.stream()
                        .map(name -> name + " (" + table.pinnedBytes(name) + " bytes)")
                        .collect(Collectors.joining(", ", " The sweeps that hold most: ", ". "))
                + release + "`ringrift work delete --sweep " + first + "` deletes its items.";
    }

    /** Whether somebody collects the sweep now. */
    public boolean isRead(String name) {
        return table.find(name).filter(sweep -> sweep.readUntilMillis() > now).isPresent();
    }

    private static boolean isNext(SweepUsage usage, WorkItem item) {
        return usage.withHold.isEmpty()
                || item.number() <= usage.withHold.first().number();
    }

    private boolean resultFits(SweepUsage usage, long bytes) {
        return isWithinShare(usage.resultBytes, bytes, limits.get().resultPercent());
    }

    private boolean isWithinShare(long taken, long more, int percent) {
        return (taken + more) * 100 <= (free() + taken) * percent;
    }

    /** What is left of the room that sweeps share. */
    public long free() {
        return freeForWork.getAsLong() - kept();
    }

    private long kept() {
        return budget.limit() * limits.get().keptPercent() / 100;
    }
}
