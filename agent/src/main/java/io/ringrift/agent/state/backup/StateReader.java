package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup row by row. If the state outgrows the memory that it may take, this goes on without keeping the rows,
 * and then only tells whether the backup is sound. Not thread-safe.
 */
final class StateReader {
    /** Rows are dropped in batches of this size. */
    private static final int BATCH_BYTES = 256 << 10;

    private Tables state;
    private List<TableReader> tables = List.of();
    private int version;
    private int table = -1;
    private long rowsLeft;
    private long droppedBytes;
    private boolean keepsRows = true;

    /**
     * Reads a whole backup with little memory.
     *
     * @throws IOException if {@link StateImage#readBackup} would
     */
    static void verify(Source unpacked, Backup.Limits limits) throws IOException {
        StateReader reader = new StateReader();
        Decoder in = new Decoder(unpacked);
        while (reader.readNext(in, limits.version())) {
            reader.keepAtMost(0);
        }
        in.finish();
        limits.requireState(reader.bytes());
    }

    /**
     * Reads the head, the head of a table, or a row. Returns false if nothing was left. If the input is cut, the call
     * can be repeated with more.
     *
     * @param newest the highest version that may come
     */
    boolean readNext(Decoder in, int newest) throws IOException {
        if (tables.isEmpty()) {
            StateImage.Head head = StateImage.readHead(in, newest);
            state = head.image().tables();
            version = head.version();
            tables = state.rows(version);
        } else if (rowsLeft > 0) {
            tables.get(table).row().read(in);
            rowsLeft--;
        } else if (table + 1 < tables.size()) {
            tables.get(table + 1).head().read(in);
            rowsLeft = in.number();
            table++;
        } else {
            return false;
        }
        return true;
    }

    /** Drops the rows, now and from now on, if they take more heap than this. Only after the head was read. */
    void keepAtMost(long heapBytes) {
        if (state.heapBytes() > Math.max(BATCH_BYTES, keepsRows ? heapBytes : 0)) {
            keepsRows = false;
            droppedBytes += state.bytes();
            state = new Tables();
            tables = state.rows(version);
        }
    }

    /** Whether all that was read is within the limits. */
    boolean fits(Backup.Limits limits) {
        return version <= limits.version() && bytes() <= limits.state();
    }

    /** Empty if rows were dropped. */
    Optional<Tables> state() {
        return keepsRows ? Optional.of(state) : Optional.empty();
    }

    private long bytes() {
        return droppedBytes + state.bytes();
    }
}
