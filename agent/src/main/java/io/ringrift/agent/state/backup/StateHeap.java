package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.finished.Archive;
import io.ringrift.agent.state.model.RoomCommands;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Keeps a state and its successor within one voter's heap. It decides only when memory is taken and freed, so voters
 * with different heaps still make the same state. Thread-safe.
 */
public final class StateHeap {
    private final long heapBytes;
    private final VoterMemory empty;
    private final Runnable awaitSnapshot;

    /** Weak, because nobody says when a client has stopped reading. */
    private final Set<Backup> backups = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param awaitSnapshot returns when no snapshot is being written */
    public StateHeap(long heapBytes, Runnable awaitSnapshot) {
        this.heapBytes = heapBytes;
        this.empty = VoterMemory.of(heapBytes, 0);
        this.awaitSnapshot = awaitSnapshot;
    }

    public static StateHeap unlimited() {
        return new StateHeap(Long.MAX_VALUE, () -> {});
    }

    /**
     * What a new state may take beside the present one. Room for the largest compressed backup stays free, and so does
     * a quarter of the capacity, because the collector runs all the time in a heap that is nearly full.
     */
    public long spareBytes(long held) {
        return empty.capacity() / 4 * 3 - held - empty.largestUpload();
    }

    /** What this voter has for finished work, if its volume has room for so many bytes. */
    public RoomCommands.Limit finishedRoom(long diskBytes) {
        return StateMemory.finishedRoom(heapBytes, diskBytes);
    }

    /** How many bytes of finished work are written at once. A few such batches are in the heap until then. */
    public long batchBytes() {
        return Math.min(Archive.BATCH_BYTES, heapBytes / 60);
    }

    /** Whether any snapshot fits beside what is held. It can contain a state and a compressed backup. */
    public boolean fitsSnapshot(long held) {
        return spareBytes(held) >= Backup.largest(empty.room());
    }

    /** Notes a backup, which keeps the rows of the present state in memory until it has been read. */
    public synchronized Backup track(Backup backup) {
        backups.add(backup);
        return backup;
    }

    /** Waits until no snapshot keeps the present state in memory. */
    public void awaitSnapshot() {
        awaitSnapshot.run();
    }

    /** Ends the downloads that would keep the present state in memory after it is replaced. */
    public synchronized void cancelBackups() {
        backups.forEach(Backup::cancel);
        backups.clear();
    }
}
