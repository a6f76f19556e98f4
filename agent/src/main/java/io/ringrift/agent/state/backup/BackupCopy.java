package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.CopyingDecoder;
import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.util.List;

/**
 * Copies a backup row by row with new counters. It reads the rows as a voter will, but keeps only a few at a time, so
 * it can tell how much memory a backup of any size needs. Not thread-safe.
 */
final class BackupCopy {
    /** A backup has no leader, no remembered answers and no restore in its head. */
    private static final int MAX_HEAD = 1 << 20;

    /** The largest row is a work item with the configuration of one request and the result of another. */
    static final int MAX_ROW = 4 << 20;

    private static final int KEPT_BYTES = 256 << 10;
    private static final int ROW_OVERHEAD = 64;

    /** For rows that the state's estimate leaves out, such as the rules of work types. */
    private static final int UNCOUNTED_ROW_OVERHEAD = 400;

    private final CopyingDecoder in;
    private final BackupCheck check;
    private final int version;
    private final long takenMillis;
    private Tables kept = new Tables();
    private List<TableReader> tables;
    private int table = -1;
    private long rowsLeft;
    private long heapBytes;
    private long keptSince;

    /**
     * Copies the head at once.
     *
     * @param counter replaces every key version, lock token and work sequence
     * @param check is told of every row
     */
    BackupCopy(Source packed, Encoder out, long counter, BackupCheck check) throws IOException {
        this.in = new CopyingDecoder(Backup.unpack(packed, Long.MAX_VALUE), out, counter);
        this.check = check;
        in.refusingUnknownFields();
        in.beginRow(MAX_HEAD);
        StateImage.Head head = StateImage.readHead(in, Formats.NEWEST_IN_HEAP);
        version = head.version();
        takenMillis = head.image().nowMillis();
        tables = kept.rows(version);
    }

    /** Copies the next row, or the head of the next table. Returns false at the end, and must not be called again. */
    boolean copyNext() throws IOException {
        in.beginRow(MAX_ROW);
        if (rowsLeft > 0) {
            copyRow();
        } else if (++table < tables.size()) {
            tables.get(table).head().read(in);
            rowsLeft = in.number();
        } else {
            dropRows();
            in.finish();
            return false;
        }
        return true;
    }

    private void copyRow() throws IOException {
        long before = kept.bytes();
        tables.get(table).row().read(in);
        rowsLeft--;
        if (in.highestNumber() > CopyingDecoder.MAX_EXACT) {
            throw Decoder.malformed("the number " + in.highestNumber() + " is out of range");
        }
        // The state's own estimate leaves out texts that are short in every real backup.
        long estimate = kept.bytes() - before;
        heapBytes += Math.max(estimate, (estimate == 0 ? UNCOUNTED_ROW_OVERHEAD : ROW_OVERHEAD) + in.heapBytes());
        check.row(table, in.firstText(), heapBytes);
        if (heapBytes - keptSince > KEPT_BYTES) {
            dropRows();
        }
    }

    private void dropRows() throws IOException {
        check.work(kept.work.items());
        kept = new Tables();
        tables = kept.rows(version);
        keptSince = heapBytes;
    }

    /** The snapshot version of the backup. */
    int version() {
        return version;
    }

    /** The state's time when the backup was taken, in milliseconds since 1970. */
    long takenMillis() {
        return takenMillis;
    }

    /** The heap that the rows so far take in a state; never less than the state's own estimate. */
    long heapBytes() {
        return heapBytes;
    }

    long highestCounter() {
        return in.highestCounter();
    }
}
