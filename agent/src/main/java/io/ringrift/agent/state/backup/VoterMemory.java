package io.ringrift.agent.state.backup;

/**
 * What an agent has for a restore, in bytes.
 *
 * @param room its {@link StateMemory#roomBytes room}
 * @param capacity its {@link StateMemory#capacityBytes capacity}
 * @param held the heap that its state takes now
 */
public record VoterMemory(long room, long capacity, long held) {
    /** However full an agent is, it takes a compressed backup of this size. */
    static final long LEAST_FREE = 1 << 20;

    public static VoterMemory of(long heapBytes, long held) {
        return new VoterMemory(StateMemory.roomBytes(heapBytes), StateMemory.capacityBytes(heapBytes), held);
    }

    /** The largest compressed backup that it can hold beside its state. */
    public int largestUpload() {
        return Math.toIntExact(Math.min(Backup.largest(room), Math.max(LEAST_FREE, capacity - held)));
    }
}
