package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.released.ItemCodec;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.ringrift.agent.state.sweep.SweepTable;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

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
    final SweepTable sweeps = new SweepTable(() -> this.rules.sweeps());
    Rules rules = Rules.INITIAL;

    WorkObserver observer = WorkObserver.NONE;

    private final Budget budget;
    private final NavigableMap<String, WorkItem> items = new TreeMap<>();
    /** For each id, the number of unfinished items that have it as an input. */
    private final Map<String, Integer> readers = new HashMap<>();

    /** How many items need each kind of entry for their newest field. */
    private final int[] itemsByKind = new int[EntryKinds.NEWEST + 1];

    private long unfinishedBytes;

    WorkTable(Budget budget) {
        this.budget = budget;
        this.space = new WorkSpace(budget, this);
        this.ended = new EndedWork(new Holds(budget, space, sweeps));
        this.lanes = new ClaimLanes(ended.uncollected, this::goesFirst);
    }

    /** Takes up the rules of this kind. Once ends have an order, it numbers the finished items by the time of their end. */
    void follow(int kind) {
        boolean hadHistory = rules.recordsHistory();
        change(rules.after(kind));
        if (rules.recordsHistory() && !hadHistory) {
            items.values().stream()
                    .filter(item -> item.status().isFinished())
                    .sorted(WorkIndex.BY_CHANGE)
                    .toList()
                    .forEach(this::put);
        }
    }

    /** An item's lane depends on the rules. */
    private void change(Rules next) {
        boolean movesLanes = next.keepsResults() != rules.keepsResults();
        if (movesLanes) {
            items.values().forEach(lanes::remove);
        }
        rules = next;
        if (movesLanes) {
            items.values().forEach(lanes::add);
        }
    }

    /** Whether unfinished work has this item as an input. */
    boolean isInput(String id) {
        return readers.containsKey(id);
    }

    private boolean goesFirst(WorkItem item) {
        return space.results.governs(item)
                && (isInput(item.id()) || item.timeline().reading().isAwaited());
    }

    /** Drops whatever a voter cannot read whose newest kind is this one. All items stay. */
    void downgradeTo(int kind) {
        change(rules.downgradedTo(kind));
        for (WorkItem item : List.copyOf(items.values())) {
            WorkItem reduced = RowSchemas.ITEM.reducedTo(kind, item);
            if (!rules.recordsHistory() && !item.timeline().isNone()) {
                put(reduced.with(Timeline.NONE));
            } else if (!reduced.equals(item)) {
                put(reduced);
            }
        }
        if (kind < EntryKinds.TAGGED) {
            List.copyOf(sweeps.all()).forEach(sweep -> sweeps.remove(sweep.name()));
        }
        if (!rules.recordsHistory()) {
            ended.reset();
        }
    }

    /** The lowest version of a snapshot that can hold the items, the sweeps and the rules. */
    int version() {
        int kind = IntStream.concat(
                        IntStream.range(0, itemsByKind.length).filter(needed -> itemsByKind[needed] > 0),
                        sweeps.all().stream()
                                .mapToInt(sweep -> Math.max(EntryKinds.TAGGED, RowSchemas.SWEEP.kind(sweep))))
                .max()
                .orElse(0);
        if (kind >= EntryKinds.TAGGED) {
            return Formats.readBy(Math.max(kind, rules.kind()));
        }
        return rules.recordsHistory() ? rules.snapshotVersion() : Formats.of(items.values(), ItemCodec::version);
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
        return put(rules.recordsHistory() && TypeIndex.isClaimable(item) ? item.with(item.status(), now, 0) : item);
    }

    /** Adds the item, or replaces the one with its id. Returns it as it is stored. */
    WorkItem put(WorkItem changed) {
        WorkItem before = items.get(changed.id());
        boolean wasReading = before != null && !before.status().isFinished();
        boolean ends = wasReading && changed.status().isFinished();
        WorkItem fitting = rules.keepsResults() ? withCurrentHold(changed) : ends ? withHoldIfItFits(changed) : changed;
        if (before != null) {
            unlink(before);
        }
        WorkItem item = rules.recordsHistory() ? ended.numbered(fitting) : fitting;
        items.put(item.id(), item);
        link(item);
        noteChange(item);
        if (ends) {
            sweeps.noteEnded(item);
        }
        if (wasReading == item.status().isFinished()) {
            countReader(item, wasReading ? -1 : 1);
        }
        if (item.status().isFinished() && (before == null || wasReading)) {
            observer.finished(item);
        }
        return item;
    }

    /** Drops what no longer applies in the item's status. */
    private static WorkItem withCurrentHold(WorkItem item) {
        Reading reading = item.timeline().reading();
        if (reading.equals(Reading.NONE) || item.status().isHeld()) {
            return item;
        }
        if (!item.status().isFinished()) {
            return reading.waitsAtWorker() ? item.with(reading.withWaitingSinceMillis(0)) : item;
        }
        WorkItem ended = item.with(Reading.forUpTo(reading.untilReadMillis()));
        return ResultRoom.keepsHold(ended) ? ended : ended.with(ended.timeline().withHoldMillis(0));
    }

    /** Under the older rules, a result that has no room is still taken, so that its worker comes free. It may then be forgotten. */
    private WorkItem withHoldIfItFits(WorkItem item) {
        boolean losesHold = item.isOfSweep()
                && item.timeline().holdMillis() > 0
                && !space.sweeps.keepsHold(item, item.outcome().length);
        return losesHold ? item.with(item.timeline().withHoldMillis(0)) : item;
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
        if (rules.recordsHistory()) {
            ended.noteForgotten(item, now);
            boolean expired = now >= item.changedMillis() + ended.retention.completedMillis();
            sweeps.noteForgotten(item, ended.counter(), expired, now);
        }
    }

    /** Somebody collects the sweep's results, so claims may get items that were withheld. */
    void noteReader(String sweep, long now) {
        sweeps.noteReader(sweep, now);
        sweeps.find(sweep).ifPresent(found -> index.changedTypes.add(found.type()));
    }

    private void noteChange(WorkItem item) {
        changedItems.add(item.id());
        index.changedTypes.add(item.type());
    }

    private void countReader(WorkItem reader, int step) {
        for (String id : reader.lease().history().inputs()) {
            Optional<WorkItem> input = find(id).filter(item -> item.status() == WorkItem.Status.COMPLETED);
            input.ifPresent(this::unlink);
            find(id).ifPresent(lanes::remove);
            readers.merge(id, step, (count, more) -> count + more == 0 ? null : count + more);
            find(id).ifPresent(lanes::add);
            input.ifPresent(this::link);
        }
    }

    private void link(WorkItem item) {
        boolean kept = isKept(item);
        index.add(item, kept);
        lanes.add(item);
        sweeps.link(item);
        space.results.count(item, 1);
        itemsByKind[RowSchemas.ITEM.kind(item)]++;
        ended.add(item, kept);
        unfinishedBytes += item.status().isFinished() && !kept ? 0 : item.size();
        budget.add(item.size(), item.status().isFinished() && !kept);
    }

    private void unlink(WorkItem item) {
        boolean kept = isKept(item);
        index.remove(item, kept);
        lanes.remove(item);
        sweeps.unlink(item);
        space.results.count(item, -1);
        itemsByKind[RowSchemas.ITEM.kind(item)]--;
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
