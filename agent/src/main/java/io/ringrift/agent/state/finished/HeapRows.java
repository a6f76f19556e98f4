package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkItem;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** The rows that are not in a file yet. Until they are, Raft's log has them. */
public final class HeapRows implements RowSource {
    private final Map<Long, WorkItem> rows = new ConcurrentHashMap<>();

    void add(long key, WorkItem row) {
        rows.put(key, row);
    }

    public List<Long> keys() {
        return rows.keySet().stream().sorted().toList();
    }

    @Override
    public WorkItem read(long key, boolean whole) {
        return rows.get(key);
    }

    @Override
    public OptionalLong file() {
        return OptionalLong.empty();
    }
}
