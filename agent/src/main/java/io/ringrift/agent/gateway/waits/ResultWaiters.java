package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.RecentChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Long polls for the end of a work item, indexed by its id. */
final class ResultWaiters<T> {
    private final Map<String, List<T>> byId = new HashMap<>();
    private final RecentChanges.Reader changes = new RecentChanges.Reader();
    private int size;

    void add(String id, T who) {
        byId.computeIfAbsent(id, same -> new ArrayList<>(1)).add(who);
        size++;
    }

    /** Removes and returns the requests whose items have ended or were deleted. */
    List<T> call(ReplicatedState state) {
        List<T> called = new ArrayList<>();
        for (String id : changes.next(state.work().changes(), byId.keySet())) {
            if (byId.containsKey(id) && state.longPolls().offers(new Command.GetWork(id)) > 0) {
                called.addAll(byId.remove(id));
            }
        }
        size -= called.size();
        return called;
    }

    List<T> remove(Predicate<T> over) {
        List<T> removed = new ArrayList<>();
        byId.values().forEach(waiting -> waiting.removeIf(who -> over.test(who) && removed.add(who)));
        byId.values().removeIf(List::isEmpty);
        size -= removed.size();
        return removed;
    }

    int size() {
        return size;
    }
}
