package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.model.Budget;

/**
 * The sizes of a backup, in bytes, and the memory that restoring it needs.
 *
 * @param packed compressed, as the voters keep it until its last piece has come
 * @param heap the state that it makes
 * @param index what the index of its work types takes besides
 */
public record RestoreNeeds(long packed, long unpacked, long heap, long index) {
    private static final long MIB = 1L << 20;
    private static final long HEAP_STEP = 32 * MIB;

    /** Every voter that can run at all has room for this. */
    private static final long SMALL_ROOM = 2 * MIB;

    /** The least that a backup of this compressed size needs. */
    public static RestoreNeeds atLeast(long packed) {
        return new RestoreNeeds(packed, packed, packed, 0);
    }

    /**
     * Whether this agent can restore it now. A voter holds the compressed backup beside its present state, and if
     * memory is short, drops that state before it builds the new one.
     */
    public boolean fits(VoterMemory memory) {
        return fits(memory.room()) && packed <= memory.largestUpload() && heap + index <= memory.capacity();
    }

    /** Whether it is within the limits that follow from this {@link StateMemory#roomBytes room}. */
    boolean fits(long room) {
        long together = room < Budget.MAX_BYTES ? room * 3 / 2 : room * 5 / 2;
        return largest() <= Backup.largest(room) && packed + heap <= together;
    }

    /** Whether the voters have to agree on a higher limit of the state first. */
    public boolean isBeyondUsualLimit() {
        return !fits(Budget.MAX_BYTES);
    }

    /** Whether nobody has to be asked for memory. */
    public boolean isSmall() {
        return fits(SMALL_ROOM) && packed <= VoterMemory.LEAST_FREE;
    }

    /** Whether no amount of memory is enough. */
    boolean isBeyondEveryLimit() {
        return !fits(StateMemory.roomBytes(Long.MAX_VALUE));
    }

    long largest() {
        return Math.max(Math.max(packed, unpacked), heap);
    }

    /** Says how much memory it needs, and how to give it, to an agent that it does not fit. */
    public String advice(VoterMemory memory) {
        if (isBeyondEveryLimit()) {
            return "This backup needs more memory than any agent uses: a replicated state holds at most "
                    + StateMemory.roomBytes(Long.MAX_VALUE) / MIB + " MiB.";
        }
        long heapMib = neededHeapBytes(memory.held()) / MIB;
        String beside = fits(new VoterMemory(memory.room(), memory.capacity(), 0))
                ? " It fits if you first delete some of the present state, which takes " + memory.held() / MIB + " MiB."
                : "";
        return "This backup needs at least " + heapMib + " MiB of heap memory at every voter and at the agent that"
                + " takes it: set spec.agent.resources.limits.memory to " + 2 * heapMib + "Mi, or outside Kubernetes"
                + " _JAVA_OPTIONS to -Xmx" + heapMib + "m." + beside;
    }

    /** From 256Mi on, the operator gives an agent half of its memory limit as heap. */
    long neededHeapBytes(long held) {
        long heapBytes = 128 * MIB;
        // The serial collector keeps one survivor space, a few percent of -Xmx, out of the heap that it reports.
        while (!fits(VoterMemory.of(heapBytes / 100 * 95, held))) {
            heapBytes += HEAP_STEP;
        }
        return heapBytes;
    }
}
