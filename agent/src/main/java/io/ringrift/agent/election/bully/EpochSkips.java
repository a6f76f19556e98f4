package io.ringrift.agent.election.bully;

import io.ringrift.agent.election.Epochs;

/**
 * Skips the epochs that may have been used without this node's knowledge. Each method takes the highest known epoch, and
 * returns the one that a new leader must exceed. See docs/internals/adr/0003.
 */
public final class EpochSkips {
    private long generationFloor;
    private long fenceFloor;

    /** The epoch of the last leader that this process has followed or been; 0 for none. */
    private long lastLed;

    /** Whether epochs were skipped between these two. A generation's floor can be less than the margin away. */
    public static boolean skipped(long earlier, long later) {
        return later - earlier >= Epochs.UNNOTICED
                || (later - 1) / Evidence.GENERATION_STEP > (earlier - 1) / Evidence.GENERATION_STEP;
    }

    /** Whether a leader of Raft's had this epoch. The floor that a node without a disk assumes is even too. */
    public static boolean wasLedByRaft(long epoch) {
        return Epochs.isOfRaft(epoch) && epoch % Evidence.GENERATION_STEP != 0;
    }

    void generation(long generation) {
        generationFloor = Evidence.floor(generation);
    }

    void fenceFloor(long floor) {
        fenceFloor = floor;
    }

    void led(long epoch) {
        lastLed = epoch;
    }

    /** Whether the user has asked for a higher epoch than this one. */
    boolean isTooLow(long epoch) {
        return fenceFloor > 0 && epoch <= fenceFloor;
    }

    /** A process that has seen no leader cannot tell whether all disks have returned from earlier copies. */
    public long forAnyLeader(long known) {
        long present = lastLed == 0 ? Math.max(known, generationFloor) : known;
        // The gap makes lock tokens rise too.
        return isTooLow(lastLed) ? Math.max(present, fenceFloor + Epochs.UNNOTICED) : present;
    }

    /** Voters that nobody hears may have elected leaders, and after a restart they have used their own floor. */
    public long pastLostVoters(long known) {
        return forAnyLeader(Math.max(known, generationFloor) + Epochs.UNNOTICED);
    }

    /** The first leader that Bully elects after one of Raft's cannot know how far the voters have come. */
    long forBullyElection(long known) {
        if (wasLedByRaft(known)) {
            return pastLostVoters(known);
        }
        // A claim that failed may have hidden Raft's epoch behind an odd one.
        return Epochs.isOfRaft(lastLed) ? Math.max(known, pastLostVoters(lastLed)) : forAnyLeader(known);
    }
}
