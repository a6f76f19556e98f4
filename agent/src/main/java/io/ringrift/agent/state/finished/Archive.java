package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.SlowSteps;
import io.ringrift.agent.state.model.WorkItem;

/** Collects the rows of finished items in batches, and hands those to the disk. None of this affects what an entry does. */
public final class Archive {
    /** Small enough that writing one delays a sync of the log by a few milliseconds only. */
    public static final long BATCH_BYTES = 2 << 20;

    private final ArchiveDisk disk;
    private final SlowSteps slow;
    private final long batchBytes;
    private HeapRows rows = new HeapRows();
    private RowBatch batch = new RowBatch(rows);
    private long bytes;
    private long nextKey;

    public Archive(ArchiveDisk disk, SlowSteps slow, long batchBytes) {
        this.disk = disk;
        this.slow = slow;
        this.batchBytes = batchBytes;
    }

    public static Archive inHeap() {
        return new Archive(ArchiveDisk.NONE, SlowSteps.DIRECT, BATCH_BYTES);
    }

    public ArchiveDisk disk() {
        return disk;
    }

    /** Takes the row, and returns what stays in the heap. */
    public synchronized FinishedItem add(WorkItem item) {
        rows.add(nextKey, item);
        FinishedItem added = FinishedItem.of(item, batch, nextKey++);
        bytes += item.size();
        if (bytes >= batchBytes) {
            flush();
        }
        return added;
    }

    /** Hands the batch that is not full yet to the disk. */
    public synchronized void flush() {
        if (bytes > 0) {
            disk.write(batch);
            rows = new HeapRows();
            batch = new RowBatch(rows);
            bytes = 0;
        }
    }

    /** A snapshot has a row with this key. */
    synchronized void reserve(long key) {
        nextKey = Math.max(nextKey, key + 1);
    }

    /** Reads while an entry is applied. Others may read the state meanwhile, if the disk is needed. */
    public <T> T read(Prepared<T> prepared) {
        return prepared.readsDisk() ? slow.run(prepared::get) : prepared.get();
    }
}
