package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.raft.DiskUse.Room;

/**
 * How Raft's log and snapshots share a disk. All of it follows from bytes, and from what they could take together, which stays the same while the log grows
 * and is purged again. Pure; everything is in bytes.
 *
 * @param free what can still be written
 * @param own what log and snapshots take now
 * @param snapshot what the next snapshot takes, about
 * @param finished the part of {@code own} that finished work needs
 */
public record DiskShare(long free, long own, long snapshot, long finished) {
    private static final long MEBI = 1L << 20;

    /** A log as long as this is read within a second at the next start. */
    private static final long LOG = 8 * MEBI;

    private static final long LEAST_LOG = 2 * MEBI;
    private static final long RESTORE_LOG = 128 * MEBI;

    /** The open segment, and the one before it that is purged only when all of it may go. */
    private static final long SEGMENTS = 2L * LogLimits.SEGMENT;

    /** For elections, which have to be written too, and for what else the agent keeps. */
    private static final long RESERVE = 6 * MEBI;

    /** Finished work takes this part of the volume. It may be there twice while a snapshot is received, and beside forgotten rows. */
    private static final int FINISHED_PART = 8;

    /** A new voter is sent all finished work, and every backup has it. */
    private static final long MAX_FINISHED = 512 * MEBI;

    /** How much finished work the volume has room for. What others have written to it does not count as room. */
    long finishedRoom() {
        return Math.min(MAX_FINISHED, (free + own) / FINISHED_PART);
    }

    /** Whether the log may outgrow its limit for a while, for a follower that is catching up. */
    boolean maySpareLog() {
        return free > (free + own) / 2;
    }

    /** How much log may come before the next snapshot. Never less than a snapshot, where there is room, so that those cost no more than the log. */
    long logLimit() {
        return Math.max(LEAST_LOG, Math.min(Math.max(LOG, snapshot), total() / 8));
    }

    /** The same during a restore, which brings hundreds of megabytes. Each snapshot would write both indexes again. */
    long restoreLogLimit() {
        return maySpareLog() ? Math.max(logLimit(), Math.min(RESTORE_LOG, total() / 16)) : logLimit();
    }

    /**
     * Whether there is room for two snapshots and the log behind the older one: then a damaged one costs nothing, and a follower that was away for a moment gets
     * entries.
     */
    boolean keepsTwo() {
        return needed(2) + finished <= total();
    }

    /** The same in the words of a report. */
    public DiskUse use() {
        return new DiskUse(room(), free, own);
    }

    /** How much of the free space others could take, and still leave enough. */
    public long spare() {
        long needed = needed(1);
        return Math.max(0, Math.min(free - RESERVE, total() - finished - needed - needed / 2));
    }

    Room room() {
        if (free < RESERVE / 2) {
            return Room.NONE;
        }
        long needed = needed(1);
        return needed > total() ? Room.SHORT : needed + needed / 2 > total() ? Room.LOW : Room.ENOUGH;
    }

    /** With so many snapshots kept, at the worst moment: when the next one is written beside them. */
    private long needed(int snapshots) {
        return (snapshots + 1) * snapshot + snapshots * logLimit() + SEGMENTS + RESERVE;
    }

    private long total() {
        return free + own - finished;
    }
}
