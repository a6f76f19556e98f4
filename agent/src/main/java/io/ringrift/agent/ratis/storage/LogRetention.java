package io.ringrift.agent.ratis.storage;

import java.util.OptionalLong;

/**
 * Decides how much of the log stays behind a snapshot, so that a voter which was away needs no copy of all finished
 * work. Every voter keeps it, because any of them may lead when that one returns. Pure.
 *
 * @param firstEntry the oldest entry that the log still has
 * @param logBytes what the log takes on the disk
 */
record LogRetention(DiskShare disk, long firstEntry, long logBytes, long heapBytes) {
    /** A start reads the whole log, which takes a few seconds at this size. */
    private static final long MAX_BYTES = 256L << 20;

    /** Ratis keeps about 140 bytes of heap for each entry, and gets an eighth of the heap for that. */
    private static final long HEAP_FOR_EACH_ENTRY = 8 * 140;

    /**
     * Up to which entry the log may go.
     *
     * @param snapshot the last entry that this voter no longer needs itself
     * @param slowestCommit the last entry that every voter is known to have
     * @param sent the oldest snapshot that a follower is being sent
     */
    long purgeable(long snapshot, long slowestCommit, OptionalLong sent) {
        if (!disk.maySpareLog()) {
            return snapshot;
        }
        // The last entry that a voter has is needed too, to compare the logs.
        long forAbsent = isWorthKeeping(snapshot, slowestCommit) ? slowestCommit - 1 : snapshot;
        return Math.min(Math.min(snapshot, forAbsent), sent.orElse(snapshot));
    }

    private boolean isWorthKeeping(long snapshot, long slowestCommit) {
        return slowestCommit >= firstEntry
                && logBytes <= Math.min(MAX_BYTES, disk.finished())
                && snapshot - slowestCommit <= heapBytes / HEAP_FOR_EACH_ENTRY;
    }
}
