package io.ringrift.agent.state.work;

import io.ringrift.agent.state.finished.Archive;
import io.ringrift.agent.state.finished.FinishedIndex;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Prepared;
import io.ringrift.agent.state.finished.SuppliedRows;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.model.released.ItemCodec;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.ringrift.agent.state.sweep.SweepTable;
import io.ringrift.agent.state.timeline.Timeline;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Stores the work items, and keeps their indexes and their share of the budget current. Unfinished items are in the
 * heap. Finished ones are in the archive, or under the rules of stored logs in the heap too.
 */
public final class WorkTable {
    public final WorkIndex index = new WorkIndex();
    public final SweepTable sweeps = new SweepTable(() -> this.rules.sweeps());
    public final WorkSpace space;
    public final ClaimLanes lanes = new ClaimLanes(this::results);

    final RecentChanges changedItems = new RecentChanges();
    final FinishedIndex finished = new FinishedIndex();
    final ArchivedResults archived = new ArchivedResults(this);
    final EndedWork ended = new EndedWork();
    final SuppliedRows supplied = new SuppliedRows();
    Rules rules = Rules.INITIAL;
    Archive archive = Archive.inHeap();
    WorkObserver observer = WorkObserver.NONE;

    private final Budget budget;
    private final NavigableMap<String, WorkItem> items = new TreeMap<>();

    /** For each id, those of the unfinished items that have it as an input. */
    private final Map<String, Set<String>> readers = new HashMap<>();

    /** How many items need each kind of entry for their newest field. */
    private final int[] itemsByKind = new int[EntryKinds.NEWEST + 1];

    private ResultRules results = archived;
    private long unfinishedBytes;

    WorkTable(Budget budget) {
        this.budget = budget;
        this.space = new WorkSpace(budget, this);
    }

    /** An empty table follows these rules until an entry brings today's. */
    void beginWith(ResultRules released) {
        results = released;
    }

    public Rules rules() {
        return rules;
    }

    ResultRules results() {
        return results;
    }

    /** Takes up the rules of this kind. Once ends have an order, it numbers the finished items by the time of their end. */
    void follow(int kind) {
        boolean hadHistory = rules.recordsHistory();
        change(rules.after(Math.min(kind, EntryKinds.SAFE_RESULTS)));
        if (rules.recordsHistory() && !hadHistory) {
            items.values().stream()
                    .filter(item -> item.status().isFinished())
                    .sorted(WorkIndex.BY_CHANGE)
                    .toList()
                    .forEach(this::put);
        }
        if (kind >= EntryKinds.ARCHIVE && !rules.archives()) {
            moveToArchive(kind);
        }
    }

    private void moveToArchive(int kind) {
        List<WorkItem> all = items.values().stream()
                .sorted(Comparator.comparingLong(WorkItem::endNumber))
                .toList();
        all.forEach(this::unlink);
        items.clear();
        rules = rules.after(kind);
        results = archived;
        all.forEach(item -> store(archived.beforeStoring(item, false)));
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
    public boolean isInput(String id) {
        return readers.containsKey(id);
    }

    Set<String> readersOf(String id) {
        return readers.getOrDefault(id, Set.of());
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

    /** The bytes of all items in the heap that cannot be forgotten yet. */
    long pinnedBytes() {
        return unfinishedBytes + budget.uncollected();
    }

    /** The items in the heap by id; not to be changed. */
    NavigableMap<String, WorkItem> items() {
        return items;
    }

    /** Finds an item that is not in the archive. */
    public Optional<WorkItem> inHeap(String id) {
        return Optional.ofNullable(items.get(id));
    }

    Optional<WorkSummary> summary(String id) {
        WorkItem item = items.get(id);
        return item != null ? Optional.of(item) : finished.find(id).map(WorkSummary.class::cast);
    }

    /** Refuses with NOT_FOUND if there is none. */
    WorkSummary presentSummary(String id) {
        return summary(id).orElseThrow(() -> ended.notFound(id, rules));
    }

    /** Refuses with NOT_FOUND if there is none. It may read the disk, so call it before a command changes anything. */
    public WorkItem present(String id) {
        return read(presentSummary(id), true);
    }

    /** Reads an item that only an answer shows, so a damaged file must not keep its entry from being applied. */
    Optional<WorkItem> readForAnswer(WorkSummary summary, boolean whole) {
        if (summary instanceof FinishedItem item && supplied.isLackedByLeader(item)) {
            return Optional.empty();
        }
        try {
            return Optional.of(read(summary, whole));
        } catch (UnreadableRowException reported) {
            return Optional.empty();
        }
    }

    /** The whole item for an answer, or what the index knows of it. */
    WorkItem shown(WorkSummary summary) {
        return readForAnswer(summary, true).orElseGet(() -> ((FinishedItem) summary).withoutRow());
    }

    /** @param whole if false, only the start of the outcome is needed */
    WorkItem read(WorkSummary summary, boolean whole) {
        return summary instanceof WorkItem item ? item : archive.read(Prepared.item(summary, whole));
    }

    /** The items whose ids have this prefix and come after the given one, in the order of their ids. */
    Iterable<WorkSummary> range(String prefix, Optional<String> after) {
        return range(prefix, after, true);
    }

    Iterable<WorkSummary> range(String prefix, Optional<String> after, boolean withArchive) {
        String from = after.filter(id -> id.compareTo(prefix) >= 0).orElse(prefix);
        boolean inclusive = !after.equals(Optional.of(from));
        return () -> new MergedRange(
                prefix,
                items.tailMap(from, inclusive).values().iterator(),
                withArchive ? finished.from(from, inclusive) : Collections.emptyIterator());
    }

    /** Stores an item that may have stopped waiting. After the upgrade, its time in the queue counts from then. */
    WorkItem putReady(WorkItem item, long now) {
        return put(rules.recordsHistory() && TypeIndex.isClaimable(item) ? item.with(item.status(), now, 0) : item);
    }

    /** Adds the item, or replaces the one with its id. Returns it as it is stored. */
    public WorkItem put(WorkItem changed) {
        WorkSummary before = summary(changed.id()).orElse(null);
        boolean wasReading = before != null && !before.status().isFinished();
        boolean ends = wasReading && changed.status().isFinished();
        WorkItem fitting = results.beforeStoring(changed, ends);
        if (before != null) {
            unlink(before);
        }
        WorkItem item = rules.recordsHistory() ? ended.numbered(fitting, results::hasEndNumber) : fitting;
        store(item);
        noteChange(item);
        if (ends) {
            sweeps.noteEnded(item);
        }
        if (wasReading == item.status().isFinished()) {
            countReader(item, !wasReading);
        }
        if (item.status().isFinished() && (before == null || wasReading)) {
            observer.finished(item);
        }
        return item;
    }

    private void store(WorkItem item) {
        if (rules.archives() && item.status().isFinished()) {
            items.remove(item.id());
            link(archive.add(item));
        } else {
            items.put(item.id(), item);
            link(item);
        }
    }

    /** Adds a finished item of a snapshot or a backup. */
    void add(FinishedItem item) {
        link(item);
    }

    /** @param isExplicit whether it replaces a default hold for good */
    void hold(WorkSummary summary, long millis, boolean isExplicit) {
        if (summary instanceof FinishedItem item) {
            replace(item, item.withHoldMillis(millis).withHeldByDefault(item.heldByDefault() && !isExplicit));
        } else if (summary instanceof WorkItem item) {
            WorkItem held = item.with(item.timeline().withHoldMillis(millis));
            put(isExplicit ? held.with(held.timeline().reading().withUntilReadMillis(0)) : held);
        }
    }

    /** Returns the item as it is stored. An empty name takes it out of its sweep. */
    WorkSummary moveToSweep(WorkSummary summary, String sweep, long number) {
        if (summary instanceof FinishedItem item) {
            return replace(item, item.withSweep(sweep.intern()));
        }
        return put(((WorkItem) summary).withSweep(sweep).withNumber(number));
    }

    private FinishedItem replace(FinishedItem before, FinishedItem after) {
        if (!before.equals(after)) {
            unlink(before);
            link(after);
            noteChange(after);
        }
        return after;
    }

    public void remove(WorkSummary item) {
        unlink(item);
        items.remove(item.id());
        noteChange(item);
        if (item instanceof WorkItem unfinished && !item.status().isFinished()) {
            countReader(unfinished, false);
        }
    }

    /** Removes a finished item, and remembers that it was there. */
    void forget(WorkSummary item, long now) {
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

    private void noteChange(WorkSummary item) {
        changedItems.add(item.id());
        index.changedTypes.add(item.type());
    }

    private void countReader(WorkItem reader, boolean reads) {
        for (String id : reader.lease().history().inputs()) {
            boolean wasInput = isInput(id);
            Set<String> others = readersOf(id);
            boolean changes = reads ? !wasInput : others.size() == 1;
            relink(changes ? List.of(id) : List.of(), () -> {
                if (reads) {
                    readers.computeIfAbsent(id, same -> new TreeSet<>()).add(reader.id());
                } else if (changes) {
                    readers.remove(id);
                } else if (wasInput) {
                    others.remove(reader.id());
                }
            });
        }
    }

    /** Makes a change that decides where these items belong in the indexes. */
    void relink(Collection<String> ids, Runnable change) {
        List<WorkSummary> affected =
                ids.stream().flatMap(id -> summary(id).stream()).toList();
        affected.forEach(this::unlink);
        change.run();
        affected.forEach(this::link);
        affected.forEach(item -> index.changedTypes.add(item.type()));
    }

    private void link(WorkSummary summary) {
        index.add(summary, summary instanceof WorkItem item && lanes.add(item));
        sweeps.link(summary);
        if (summary instanceof FinishedItem item) {
            finished.add(item, isKept(item));
        } else {
            count((WorkItem) summary, 1);
        }
    }

    private void unlink(WorkSummary summary) {
        index.remove(summary);
        sweeps.unlink(summary);
        if (summary instanceof FinishedItem item) {
            finished.remove(item, isKept(item));
        } else {
            lanes.remove((WorkItem) summary);
            count((WorkItem) summary, -1);
        }
    }

    private void count(WorkItem item, int sign) {
        boolean kept = isKept(item);
        boolean isForgettable = item.status().isFinished() && !kept;
        results.count(item, kept, sign);
        itemsByKind[RowSchemas.ITEM.kind(item)] += sign;
        unfinishedBytes += isForgettable ? 0 : sign * item.size();
        budget.add(sign * item.size(), isForgettable);
    }

    /** Whether its result is kept for dependants, and not for a hold. */
    boolean isKept(WorkSummary item) {
        return item.status() == Status.COMPLETED && item.holdMillis() == 0 && isInput(item.id());
    }
}
