package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkItem;
import java.util.OptionalLong;

/** Holds the rows of finished items, which never change. Thread-safe. */
public interface RowSource {
    /**
     * Reads a row.
     *
     * @param whole if false, only the start of the outcome is needed
     * @throws UnreadableRowException if it is not exactly as it was written
     */
    WorkItem read(long key, boolean whole);

    /** The number of its file; empty while the rows are in the heap. */
    OptionalLong file();

    /** Whether this row is known to be missing or damaged. It does not read the disk. */
    default boolean lacks(long key) {
        return false;
    }
}
