package io.ringrift.agent.raft;

import java.time.Duration;

/** Tells a disk that hangs, and so neither writes nor fails, from one that is slow. Moments are those of one clock that never goes back. Thread-safe. */
public final class DiskStall {
    /** A busy disk of a cloud takes a second or two for a sync now and then. */
    public static final Duration LIMIT = Duration.ofSeconds(5);

    /** What is said of such a disk, behind its name. */
    public static final String WORDS = "has not finished a write for " + LIMIT.toSeconds() + " s";

    private static final long NOTHING_WAITS = Long.MIN_VALUE;

    private long stuckAt = NOTHING_WAITS;
    private long sinceNanos;

    /**
     * Whether an entry has waited for {@link #LIMIT}, from the first look that saw it, while the disk stored nothing at all.
     *
     * @param stored the index of the last entry on the disk
     * @param due the index up to which entries should be there
     */
    public boolean look(long stored, long due, long nowNanos) {
        return look(stored, due, LIMIT, nowNanos);
    }

    /** The same for a process so slow that a write may take this long on a sound disk. */
    public synchronized boolean look(long stored, long due, Duration atLeast, long nowNanos) {
        long at = due > stored ? stored : NOTHING_WAITS;
        if (at != stuckAt) {
            stuckAt = at;
            sinceNanos = nowNanos;
        }
        return at != NOTHING_WAITS && nowNanos - sinceNanos >= Math.max(LIMIT.toNanos(), atLeast.toNanos());
    }
}
