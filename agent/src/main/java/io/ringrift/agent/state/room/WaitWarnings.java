package io.ringrift.agent.state.room;

import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.work.WorkQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lets the leader warn once for each group of items that waits for room. */
public final class WaitWarnings {
    /** A reader that is a moment behind makes room by itself. */
    static final long AFTER_MILLIS = 5_000;

    private final Map<ResultGroup, Long> waitingSince = new HashMap<>();
    private final Set<ResultGroup> warned = new HashSet<>();

    /** The warnings that are due. */
    public List<String> next(WorkQueue work, long nowMillis) {
        Map<ResultGroup, WorkItem> waiting = new HashMap<>();
        work.types
                .firstWaitingForRoom()
                .forEach(item -> work.archived().groupOf(item).ifPresent(group -> waiting.put(group, item)));
        waitingSince.keySet().retainAll(waiting.keySet());
        // A group that stops and goes is one incident, until all its results are collected.
        warned.removeIf(group -> !waiting.containsKey(group)
                && !work.archived().index().pinned.all().containsKey(group));
        List<String> warnings = new ArrayList<>();
        waiting.forEach((group, item) -> {
            if (nowMillis - waitingSince.computeIfAbsent(group, same -> nowMillis) >= AFTER_MILLIS
                    && warned.add(group)) {
                warnings.add("Work such as " + item.id() + " " + WaitReason.of(item));
            }
        });
        return warnings;
    }
}
