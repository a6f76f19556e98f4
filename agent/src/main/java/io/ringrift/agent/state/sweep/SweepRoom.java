package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.ShellNames;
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
    private final Supplier<Rules> rules;
    private final Budget budget;
    private final LongSupplier freeForWork;
    private final Predicate<String> waitsForReader;

    /** @param waitsForReader whether a sweep is behind under the rules in force */
    public SweepRoom(
            SweepTable table,
            Supplier<Rules> rules,
            Budget budget,
            LongSupplier freeForWork,
            Predicate<String> waitsForReader) {
        this.waitsForReader = waitsForReader;
        this.table = table;
        this.rules = rules;
        this.budget = budget;
        this.freeForWork = freeForWork;
    }

    /** Whether these items of one sweep can become pending. */
    public boolean fits(Collection<WorkItem> items) {
        WorkItem first = items.iterator().next();
        SweepUsage usage = table.usage(first.sweep());
        long more = items.stream().mapToLong(WorkItem::size).sum();
        boolean hasHold = first.timeline().holdMillis() > 0;
        boolean isExplicit = hasHold && !first.timeline().reading().isByDefault();
        int percent = isExplicit ? limits().heldItemPercent() : limits().itemPercent();
        boolean mayBorrow = usage.itemBytes + more <= limits().smallSweepBytes()
                || (items.size() == 1 && (usage.itemBytes == 0 || (hasHold && usage.isNext(first))));
        return isWithinShare(usage.itemBytes, more, percent) || (mayBorrow && more <= withLoan());
    }

    /** Whether an unfinished item of a sweep may grow by this much, for an error or its progress. */
    public boolean mayGrow(long more) {
        return more <= Math.max(free(), Math.min(limits().smallResultBytes(), withLoan()));
    }

    public SweepCommands.Progress progress(Sweep sweep, long at) {
        SweepUsage usage = table.usage(sweep.name());
        return new SweepCommands.Progress(
                sweep,
                usage.byStatus(),
                usage.held.size() + usage.archivedHolds,
                usage.bytes,
                usage.pinnedBytes() + usage.archivedHeldBytes,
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
        String argument = ShellNames.argument(first, rules.get());
        String release = table.usage(first).held.isEmpty()
                ? ""
                : "`ringrift work release --sweep" + argument + "` lets its held results be forgotten, and ";
        return names.stream()
                        .map(name -> name + " (" + table.pinnedBytes(name) + " bytes)")
                        .collect(Collectors.joining(", ", " The sweeps that hold most: ", ". "))
                + release + "`ringrift work delete --sweep" + argument + "` deletes its items.";
    }

    public boolean isWithinShare(long taken, long more, int percent) {
        return (taken + more) * 100 <= (free() + taken) * percent;
    }

    /** What is left of the room that sweeps share. */
    public long free() {
        return freeForWork.getAsLong() - kept();
    }

    private long kept() {
        return budget.limit() * limits().keptPercent() / 100;
    }

    private SweepLimits limits() {
        return rules.get().sweeps();
    }
}
