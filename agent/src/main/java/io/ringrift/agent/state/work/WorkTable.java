package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the work items, and keeps their index and their share of the budget current. A completed item that unfinished
 * work has as an input is kept: it is not forgotten, and it counts towards the limit like unfinished work.
 */
final class WorkTable {
    final WorkIndex index = new WorkIndex();
    final RecentChanges changedItems = new RecentChanges();

    final EndedWork ended;
    final ClaimLanes lanes;
    final WorkSpace space;

    WorkObserver observer = WorkObserver.NONE;

    private final Budget budget;
    private final NavigableMap<String, WorkItem> items = new TreeMap<>();
    /** For each id, the number of unfinished items that have it as an input. */
    private final Map<String, Integer> readers = new HashMap<>();

    private boolean upgraded;
    private long unfinishedBytes;

    WorkTable(Budget budget) {
        this.budget = budget;
        this.space = new WorkSpace(budget, this);
        this.ended = new EndedWork(budget, space);
        this.lanes = new ClaimLanes(ended.uncollected);
    }

    /** Whether the rules of {@link io.ringrift.agent.state.model.EntryKinds#SWEEPS} apply. */
    boolean isUpgraded() {
        return upgraded;
    }

    /** Numbers the finished items in the order in which they ended. */
    void upgrade() {
        if (!upgraded) {
            upgraded = true;
            items.values().stream()
                    .filter(item -> item.status().isFinished())
                    .sorted(WorkIndex.BY_CHANGE)
                    .toList()
                    .forEach(this::put);
        }
    }

    /** Drops whatever an older snapshot cannot hold. All items stay. */
    void downgrade() {
        upgraded = false;
        List.copyOf(items.values()).stream()
                .filter(item -> !item.timeline().isNone())
                .forEach(item -> put(item.with(Timeline.NONE)));
        ended.reset();
    }

    /** The bytes of all items that cannot be forgotten yet. */
    long pinnedBytes() {
        return unfinishedBytes + budget.uncollected();
    }

    /** All items by id; not to be changed. */
    NavigableMap<String, WorkItem> items() {
        return items;
    }

    Optional<WorkItem> find(String id) {
        return Optional.ofNullable(items.get(id));
    }

    /** Refuses with NOT_FOUND if there is none. */
    WorkItem present(String id) {
        return find(id).orElseThrow(() -> ended.notFound(id));
    }

    /** Stores an item that may have stopped waiting. After the upgrade, its time in the queue counts from then. */
    WorkItem putReady(WorkItem item, long now) {
        return put(upgraded && TypeIndex.isClaimable(item) ? item.with(item.status(), now, 0) : item);
    }

    /** Adds the item, or replaces the one with its id. Returns it as it is stored. */
    WorkItem put(WorkItem changed) {
        WorkItem before = items.get(changed.id());
        if (before != null) {
            unlink(before);
        }
        WorkItem item = upgraded ? ended.numbered(changed) : changed;
        items.put(item.id(), item);
        link(item);
        noteChange(item);
        boolean wasReading = before != null && !before.status().isFinished();
        if (wasReading == item.status().isFinished()) {
            countReader(item, wasReading ? -1 : 1);
        }
        if (item.status().isFinished() && (before == null || wasReading)) {
            observer.finished(item);
        }
        return item;
    }

    void remove(WorkItem item) {
        unlink(item);
        items.remove(item.id());
        noteChange(item);
        if (!item.status().isFinished()) {
            countReader(item, -1);
        }
    }

    /** Removes a finished item, and remembers that it was there. */
    void forget(WorkItem item, long now) {
        remove(item);
        if (upgraded) {
            ended.noteForgotten(item, now);
        }
    }

    private void noteChange(WorkItem item) {
        changedItems.add(item.id());
        index.changedTypes.add(item.type());
    }

    private void countReader(WorkItem reader, int step) {
        for (String id : reader.lease().history().inputs()) {
            Optional<WorkItem> input = find(id).filter(item -> item.status() == WorkItem.Status.COMPLETED);
            input.ifPresent(this::unlink);
            readers.merge(id, step, (count, more) -> count + more == 0 ? null : count + more);
            input.ifPresent(this::link);
        }
    }

    private void link(WorkItem item) {
        boolean kept = isKept(item);
        index.add(item, kept);
        lanes.add(item);
        ended.add(item, kept);
        unfinishedBytes += item.status().isFinished() && !kept ? 0 : item.size();
        budget.add(item.size(), item.status().isFinished() && !kept);
    }

    private void unlink(WorkItem item) {
        boolean kept = isKept(item);
        index.remove(item, kept);
        lanes.remove(item);
        ended.remove(item, kept);
        unfinishedBytes -= item.status().isFinished() && !kept ? 0 : item.size();
        budget.remove(item.size(), item.status().isFinished() && !kept);
    }

    private boolean isKept(WorkItem item) {
        return item.status() == WorkItem.Status.COMPLETED
                && readers.containsKey(item.id())
                && item.timeline().holdMillis() == 0;
    }
}
