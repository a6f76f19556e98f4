package io.ringrift.agent.state.work.released;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.sweep.SweepRoom;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.work.WorkTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides whether a held result has room, under the rules that never drop one. Results share room in groups: a sweep,
 * or the single items of one type. Claims stop before a group's share is full, so that running jobs can still report.
 *
 * <p>A reader frees nothing until it has the result that it waits for, so that result may go beyond the share.
 */
final class ResultRoom {
    /** A single item's result is held by default only above this size. */
    static final int SMALL_RESULT = 1_024;

    private static final int CLAIM_PERCENT = 75;
    private static final int REPORT_PERCENT = 85;

    private static final Comparator<WorkItem> IN_ORDER =
            Comparator.comparingLong(WorkItem::number).thenComparingLong(WorkItem::sequence);

    private final WorkTable table;
    private final Budget budget;
    private final SweepRoom sweeps;
    private final SweepResults readers;
    private final Map<Key, Group> groups = new HashMap<>();
    private final NavigableSet<WorkItem> awaited = new TreeSet<>(
            Comparator.comparingLong((WorkItem item) -> reading(item).awaitedUntilMillis())
                    .thenComparingLong(WorkItem::sequence));

    private record Key(boolean isSweep, String name) {
        static Key of(WorkItem item) {
            return new Key(item.isOfSweep(), item.isOfSweep() ? item.sweep() : item.type());
        }
    }

    /** All of it follows from the items, so no snapshot stores it. */
    private static final class Group {
        private final NavigableSet<WorkItem> unfinished = new TreeSet<>(IN_ORDER);
        private final NavigableSet<WorkItem> unread = new TreeSet<>(IN_ORDER);
        private long unreadBytes;
        private int waitingAtWorkers;

        boolean isBeforeUnread(WorkItem item) {
            return unread.isEmpty() || IN_ORDER.compare(item, unread.first()) < 0;
        }

        boolean isFirst(WorkItem item) {
            return isBeforeUnread(item) && unfinished.first().sequence() == item.sequence();
        }
    }

    ResultRoom(WorkTable table, Budget budget, SweepResults readers) {
        this.table = table;
        this.budget = budget;
        this.sweeps = table.space.sweeps;
        this.readers = readers;
    }

    static Reading reading(WorkItem item) {
        return item.timeline().reading();
    }

    /** Whether an ended item keeps its hold. A default hold is only for what is worth waiting for. */
    static boolean keepsHold(WorkItem ended) {
        if (!reading(ended).isByDefault()) {
            return true;
        }
        return ended.isOfSweep()
                ? ended.isWorthHolding()
                : ended.status() == Status.COMPLETED && ended.outcome().length > SMALL_RESULT;
    }

    /** Single items with an explicit hold have rules of their own, which never drop a result either. */
    boolean governs(WorkItem item) {
        return table.rules().keepsResults() && isGrouped(item);
    }

    boolean mayWithhold() {
        return table.rules().keepsResults() && !groups.isEmpty();
    }

    /** @param sign 1 for an item that is added, -1 for one that is removed */
    void count(WorkItem item, int sign) {
        if (reading(item).isAwaited()) {
            update(awaited, item, sign);
        }
        if (!isGrouped(item)) {
            return;
        }
        Key key = Key.of(item);
        Group group = groups.computeIfAbsent(key, same -> new Group());
        if (item.status().isFinished()) {
            update(group.unread, item, sign);
            // The items of a sweep have a share of their own.
            group.unreadBytes += sign * (item.isOfSweep() ? item.outcome().length : item.size());
        } else {
            update(group.unfinished, item, sign);
            group.waitingAtWorkers += reading(item).waitsAtWorker() ? sign : 0;
        }
        if (group.unfinished.isEmpty() && group.unread.isEmpty()) {
            groups.remove(key);
        }
    }

    /** An item whose reader has not asked again in time. */
    Optional<WorkItem> noLongerAwaited(long now) {
        return awaited.isEmpty() || reading(awaited.first()).awaitedUntilMillis() > now
                ? Optional.empty()
                : Optional.of(awaited.first());
    }

    /** Whether the result that this unfinished item will probably have exceeds its group's share. */
    boolean isBehind(WorkItem item) {
        long expected = expectedBytes(item);
        int percent = reading(item).isByDefault()
                ? CLAIM_PERCENT
                : table.rules().sweeps().resultPercent();
        return expected > 0 && expected > withinShare(item, percent);
    }

    /** Whether any of the sweep's work waits for a reader. */
    boolean isBehind(String sweep) {
        Group group = groups.get(new Key(true, sweep));
        if (group == null) {
            return false;
        }
        return group.waitingAtWorkers > 0
                || isBehind(group.unfinished.isEmpty() ? group.unread.first() : group.unfinished.first());
    }

    /** Whether the item may start although its group is behind. */
    boolean isNeeded(WorkItem pending) {
        boolean mayBorrow = reading(pending).isByDefault() || reading(pending).isAwaited() || isCollected(pending);
        return table.isInput(pending.id()) || (mayBorrow && expectedBytes(pending) <= borrowed(pending));
    }

    /** Whether a running item can end with a held result of this size. */
    boolean fits(WorkItem running, long bytes) {
        long beyondShare = bytes <= SMALL_RESULT ? utmost() : borrowed(running);
        return bytes <= Math.max(withinShare(running, REPORT_PERCENT), beyondShare);
    }

    /** Whether the result of an input fits. Held inputs outlast their dependants, so they must leave room for new work. */
    boolean fitsAsInput(WorkItem running, long bytes) {
        long limit = budget.limit();
        boolean leavesRoom = running.timeline().holdMillis() == 0 || budget.uncollected() + bytes <= limit - limit / 8;
        return bytes <= running.outcome().length || (leavesRoom && pinned() + bytes <= limit + limit / 8);
    }

    /** Whether the group's first item or an awaited one waits for a worker, which the later results may all have taken. */
    boolean needsWorker(WorkItem running) {
        WorkItem first = groups.get(Key.of(running)).unfinished.first();
        return mayStart(first) || (!awaited.isEmpty() && mayStart(awaited.last()));
    }

    private boolean mayStart(WorkItem item) {
        return item.isClaimable() && governs(item) && (!isBehind(item) || isNeeded(item));
    }

    /** A sentence for a refusal, with a space before it; empty if no single item's result is held by default. */
    String describeLargestType() {
        return groups.entrySet().stream()
                .filter(group -> !group.getKey().isSweep() && group.getValue().unreadBytes > 0)
                .max(Comparator.comparingLong((Map.Entry<Key, Group> group) -> group.getValue().unreadBytes)
                        .thenComparing(group -> group.getKey().name()))
                .map(group -> " Unread results of the type " + group.getKey().name() + " take "
                        + group.getValue().unreadBytes
                        + " bytes: read them, or give them up with `ringrift work release"
                        + " --type " + group.getKey().name() + "`.")
                .orElse("");
    }

    private long expectedBytes(WorkItem item) {
        Group group = groups.get(Key.of(item));
        long usual = item.isOfSweep()
                ? table.sweeps.find(item.sweep()).map(Sweep::resultBytes).orElse(0L)
                : group.unreadBytes / Math.max(1, group.unread.size());
        return Math.max(usual, reading(item).refusedBytes());
    }

    /** A default hold gets a little room even in a state that unfinished work has filled, so that jobs run side by side. */
    private long withinShare(WorkItem item, int percent) {
        long taken = groups.get(Key.of(item)).unreadBytes;
        long share = (sweeps.free() + taken) * percent / 100 - taken;
        long least = Math.min(budget.limit() / 32 - taken, loan(budget.limit() / 16));
        return reading(item).isByDefault() ? Math.max(share, least) : share;
    }

    /** What the item may take beyond its share, because a reader needs it next. */
    private long borrowed(WorkItem item) {
        Group group = groups.get(Key.of(item));
        boolean isFirst = group.isFirst(item);
        if (reading(item).isAwaited() || (isFirst && isCollected(item))) {
            return utmost();
        }
        if (isFirst) {
            return loan(budget.limit() / 8);
        }
        return isCollected(item) && group.isBeforeUnread(item) ? sweeps.withLoan() : 0;
    }

    /** @param least what all held results may take, however much unfinished work there is */
    private long loan(long least) {
        return Math.max(sweeps.withLoan(), least - budget.uncollected());
    }

    private long utmost() {
        return Math.max(loan(budget.limit() / 8), budget.limit() + budget.limit() / 16 - pinned());
    }

    private long pinned() {
        return budget.unfinished() + budget.uncollected();
    }

    private boolean isCollected(WorkItem item) {
        return item.isOfSweep() && readers.isRead(item.sweep());
    }

    private static boolean isGrouped(WorkItem item) {
        return item.timeline().holdMillis() > 0
                && (item.isOfSweep() || reading(item).isByDefault());
    }

    private static void update(NavigableSet<WorkItem> items, WorkItem item, int sign) {
        if (sign > 0) {
            items.add(item);
        } else {
            items.remove(item);
        }
    }
}
