package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Budget;

/**
 * The sizes of a backup, in bytes, and the memory that restoring it needs.
 *
 * @param packed compressed, as the voters keep it until its last piece has come
 * @param heap the state that it makes
 */
public record RestoreNeeds(long packed, long unpacked, long heap) {
    private static final long MIB = 1L << 20;
    private static final long HEAP_STEP = 32 * MIB;

    /** Every voter that can run at all has room for this. */
    private static final long SMALL_ROOM = 2 * MIB;

    /** The least that a backup of this compressed size needs. */
    public static RestoreNeeds atLeast(long packed) {
        return new RestoreNeeds(packed, packed, packed);
    }

    /** Whether an agent with this {@link StateMemory#roomBytes room} can restore it. */
    public boolean fits(long room) {
        // A voter holds its present state, the pieces and the new state at once. Small heaps have less to spare.
        long together = room < Budget.MAX_BYTES ? room * 3 / 2 : room * 5 / 2;
        return largest() <= Backup.largest(room) && packed + heap <= together;
    }

    /** Whether the voters have to agree on a higher limit of the state first. */
    public boolean isBeyondUsualLimit() {
        return !fits(Budget.MAX_BYTES);
    }

    /** Whether nobody has to be asked for memory. */
    public boolean isSmall() {
        return fits(SMALL_ROOM);
    }

    /** Whether no amount of memory is enough. */
    boolean isBeyondEveryLimit() {
        return !fits(StateMemory.roomBytes(Long.MAX_VALUE));
    }

    long largest() {
        return Math.max(Math.max(packed, unpacked), heap);
    }

    /** Says how much memory it needs, and how to give it. */
    public String advice() {
        if (isBeyondEveryLimit()) {
            return "This backup needs more memory than any agent uses: a replicated state holds at most "
                    + StateMemory.roomBytes(Long.MAX_VALUE) / MIB + " MiB.";
        }
        long heapMib = neededHeapBytes() / MIB;
        return "This backup needs at least " + heapMib + " MiB of heap memory at every voter and at the agent that"
                + " takes it: set spec.agent.resources.limits.memory to " + 2 * heapMib + "Mi, or outside Kubernetes"
                + " _JAVA_OPTIONS to -Xmx" + heapMib + "m.";
    }

    /** From 256Mi on, the operator gives an agent half of its memory limit as heap. */
    long neededHeapBytes() {
        long heapBytes = 128 * MIB;
        // The serial collector keeps one survivor space, a few percent of -Xmx, out of the heap that it reports.
        while (!fits(StateMemory.roomBytes(heapBytes / 100 * 95))) {
            heapBytes += HEAP_STEP;
        }
        return heapBytes;
    }
}
