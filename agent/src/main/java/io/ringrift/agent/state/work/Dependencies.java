package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Passes the end of a work item, and its retry, on to the work that depends on it. */
final class Dependencies {
    /** The answer to a retry names this many items at most. */
    private static final int MAX_NAMED = 1_000;

    private final WorkTable table;
    private final WorkSpace space;

    Dependencies(WorkTable table, WorkSpace space) {
        this.table = table;
        this.space = space;
    }

    /** Stores a new item. What it depends on may have ended already. */
    WorkItem begin(WorkItem item, long now) {
        WorkItem begun = item;
        for (String id : item.lease().dependsOn()) {
            WorkSummary other = table.presentSummary(id);
            if (other.status().isFinished() && !begun.status().isFinished()) {
                begun = after(begun, other, now);
            }
        }
        return table.put(begun);
    }

    /** Lets the dependants of an item that has ended go on, or fails them and theirs. */
    void settle(WorkItem first, long now) {
        Queue<WorkItem> ended = new ArrayDeque<>(List.of(first));
        while (!ended.isEmpty()) {
            WorkItem one = ended.remove();
            for (String id : table.index.dependents(one.id())) {
                WorkItem next = table.putReady(after(table.present(id), one, now), now);
                if (next.status().isFinished()) {
                    ended.add(next);
                }
            }
        }
    }

    private static WorkItem after(WorkItem item, WorkSummary ended, long now) {
        if (ended.status() == Status.COMPLETED) {
            List<String> left = item.lease().dependsOn().stream()
                    .filter(id -> !id.equals(ended.id()))
                    .toList();
            return item.with(item.lease().withDependsOn(left));
        }
        return item.failed(
                WorkErrors.quoted("depends on work " + ended.id() + ", which is " + WorkErrors.status(ended)), now);
    }

    /** Makes a failed or cancelled item pending again, and with it all failed dependants that can run then. */
    Answer retry(String id, long now) {
        WorkSummary first = table.presentSummary(id);
        if (!hasEndedBadly(first)) {
            throw WorkErrors.wrongState(first, "retried: only failed or cancelled work can");
        }
        Map<String, WorkItem> retried = new LinkedHashMap<>();
        obstacle(first, retried.keySet()).ifPresent(other -> {
            throw blocked(first, other);
        });
        retried.put(id, retried(first, now));
        long bytes = 0;
        Queue<String> next = new ArrayDeque<>(List.of(id));
        while (!next.isEmpty()) {
            for (String dependent : table.index.failedDependents(next.remove())) {
                WorkSummary item = table.presentSummary(dependent);
                if (!retried.containsKey(dependent)
                        && obstacle(item, retried.keySet()).isEmpty()) {
                    retried.put(dependent, retried(item, now));
                    next.add(dependent);
                    bytes += retried.get(dependent).size();
                    // The disk holds more than the heap, so the refusal cannot wait until all have been read.
                    if (table.rules.archives() && bytes > space.limit()) {
                        space.require(retried.values());
                    }
                }
            }
        }
        space.require(retried.values());
        retried.replaceAll((same, item) -> table.put(item));
        return new Answer.Retried(
                retried.get(id), retried.keySet().stream().limit(MAX_NAMED).toList(), retried.size());
    }

    private WorkItem retried(WorkSummary failed, long now) {
        WorkItem item = table.read(failed, false);
        // A failed item was not told of the work that has been completed since.
        List<String> left = item.lease().dependsOn().stream()
                .filter(id -> table.presentSummary(id).status() != Status.COMPLETED)
                .toList();
        return item.retried(left, now);
    }

    /** The id of work that the item would wait for in vain. */
    private Optional<String> obstacle(WorkSummary item, Set<String> retried) {
        return item.dependsOn().stream()
                .filter(id -> !retried.contains(id)
                        && table.summary(id).map(Dependencies::hasEndedBadly).orElse(true))
                .findFirst();
    }

    private Refused blocked(WorkSummary item, String other) {
        String why = table.summary(other)
                .map(found -> WorkErrors.status(found) + ". Retry that work")
                .orElse("deleted or forgotten. Add that work again");
        return new Refused(
                Answer.Code.WRONG_STATE,
                "Work " + item.id() + " depends on work " + other + ", which is " + why + " first.",
                Map.of("work_id", item.id(), "status", WorkErrors.status(item), "depends_on", other));
    }

    static boolean hasEndedBadly(WorkSummary item) {
        return item.status() == Status.FAILED || item.status() == Status.CANCELLED;
    }
}
