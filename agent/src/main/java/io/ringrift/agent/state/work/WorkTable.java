package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import java.util.HashMap;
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

    private final Budget budget;
    private final NavigableMap<String, WorkItem> items = new TreeMap<>();
    /** For each id, the number of unfinished items that have it as an input. */
    private final Map<String, Integer> readers = new HashMap<>();

    WorkTable(Budget budget) {
        this.budget = budget;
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
        return find(id).orElseThrow(() -> new Refused(Answer.Code.NOT_FOUND, "There is no work " + id + "."));
    }

    /** Adds the item, or replaces the one with its id. Returns the item. */
    WorkItem put(WorkItem item) {
        WorkItem before = items.put(item.id(), item);
        if (before != null) {
            unlink(before);
        }
        link(item);
        noteChange(item);
        boolean wasReading = before != null && !before.status().isFinished();
        if (wasReading == item.status().isFinished()) {
            countReader(item, wasReading ? -1 : 1);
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
        budget.add(item.size(), item.status().isFinished() && !kept);
    }

    private void unlink(WorkItem item) {
        boolean kept = isKept(item);
        index.remove(item, kept);
        budget.remove(item.size(), item.status().isFinished() && !kept);
    }

    private boolean isKept(WorkItem item) {
        return item.status() == WorkItem.Status.COMPLETED && readers.containsKey(item.id());
    }
}
