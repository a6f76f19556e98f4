package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Budget;
import java.util.Collection;
import java.util.OptionalLong;

/**
 * How much the replicated state may hold: what the voter with the least memory has room for. The leader asks the voters and puts the answer into the log, so all of them
 * refuse the same. It does so only where it matters, because voters of earlier versions cannot open what has a limit of its own. Pure.
 */
public final class StateMemory {
    private static final long MIB = 1L << 20;

    /** However much memory there is: the collector stops a voter for longer the more it holds, and a backup comes as one request. */
    private static final long MOST = 512 * MIB;

    /** The agent itself, and the pieces of a backup on their way into the log. */
    private static final long RESERVED = 12 * MIB;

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

    /** Whether the voters have to be asked. @param own what this node has room for */
    public static boolean isWorthAsking(ReplicatedState state, long own) {
        boolean agreed = state.limitBytes() != Budget.MAX_BYTES;
        boolean grows = state.unfinishedBytes() > Math.min(state.limitBytes(), own) / 4;
        return agreed || grows;
    }

    /**
     * The limit to be agreed on; empty: it stays.
     *
     * @param rooms what each of the voters has room for
     */
    public static OptionalLong next(ReplicatedState state, Collection<Long> rooms) {
        long least = rooms.stream().mapToLong(Long::longValue).min().orElse(Budget.MAX_BYTES);
        boolean small = least >= Budget.MAX_BYTES
                && state.unfinishedBytes() < Budget.MAX_BYTES / 8
                && state.restoring().isEmpty();
        long wanted = small ? Budget.MAX_BYTES : least;
        return wanted == state.limitBytes() ? OptionalLong.empty() : OptionalLong.of(wanted);
    }
}
