package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.SweepLimits;

/** How much of the replicated state a heap has room for. Pure. */
public final class StateMemory {
    private static final long MIB = 1L << 20;

    /** However much memory there is: the collector stops a voter for longer the more it holds, and a backup comes as one request. */
    private static final long MOST = 512 * MIB;

    /** The agent itself, and the pieces of a backup on their way into the log. */
    private static final long RESERVED = 12 * MIB;

    /** What an agent with a full state needs beside the index of finished work. */
    private static final long FOR_THE_REST = 64 * MIB;

    /** Searches scan the index with the state's lock, and this keeps them within milliseconds. */
    private static final long LARGEST_INDEX = 64 * MIB;

    /** One sweep a minute keeps its record for three days. */
    private static final int MORE_RECORDS = 5_000;

    private static final long FOR_MORE_RECORDS = 96 * MIB;

    private StateMemory() {}

    /**
     * What a heap of that size has room for, in bytes, beside what an agent needs for itself.
     */
    public static long roomBytes(long heapBytes) {
        long heap = heapBytes / MIB;
        long room = heap < 60 ? heap * 3 / 8 : Math.max(Budget.MAX_BYTES / MIB, (heap - 96) / 4);
        return Math.clamp(room * MIB, MIB, MOST);
    }

    /** The most that states and compressed backups may take together in such a heap, at any moment of a restore. */
    public static long capacityBytes(long heapBytes) {
        // An eighth of the heap is the young generation.
        return Math.max(MIB, heapBytes / 8 * 7 - RESERVED - 2L * logSegmentBytes(heapBytes));
    }

    /**
     * What a voter has for finished work.
     *
     * @param diskBytes what its volume has room for
     */
    public static RoomCommands.Limit finishedRoom(long heapBytes, long diskBytes) {
        long spare = Math.clamp((heapBytes - FOR_THE_REST) / 2, 0, Math.min(heapBytes / 4, LARGEST_INDEX));
        int records = heapBytes >= FOR_MORE_RECORDS ? MORE_RECORDS : SweepLimits.CURRENT.maxRecords();
        return new RoomCommands.Limit(diskBytes, Math.max(roomBytes(heapBytes) / 8, spare), records);
    }

    /** The size of a file of Raft's log. The last two are cached in the heap, so the smallest heaps get small ones. */
    public static int logSegmentBytes(long heapBytes) {
        return heapBytes < 44 * MIB ? 1 << 20 : 4 << 20;
    }

    /**
     * Refuses a snapshot that would end the process. No {@link java.io.IOException}: that would say that it is damaged.
     *
     * @throws IllegalStateException with what to do
     */
    public static void requireRoom(long snapshotBytes, long heapBytes) {
        long room = Math.max(Budget.MAX_BYTES, roomBytes(heapBytes));
        // Finished work, remembered answers and a backup that is being restored come on top of the limit.
        if (snapshotBytes > 3 * room + 16 * MIB) {
            throw new IllegalStateException("The replicated state takes " + snapshotBytes / MIB
                    + " MiB, and the heap of this agent, " + heapBytes / MIB + " MiB, has room for " + room / MIB
                    + ". Give it at least " + (2 * snapshotBytes / MIB + 96) + " MiB");
        }
    }
}
