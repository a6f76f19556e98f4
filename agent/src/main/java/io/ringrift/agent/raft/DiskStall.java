package io.ringrift.agent.raft;

import io.ringrift.agent.time.Durations;
import java.time.Duration;

/** Tells a disk that hangs, and so neither writes nor fails, from one that is slow. Moments are those of one clock that never goes back. Thread-safe. */
public final class DiskStall {
    /** A busy disk of a cloud takes a second or two for a sync now and then. */
    public static final Duration LIMIT = Duration.ofSeconds(5);

    /** What is said of such a disk, behind its name. */
    public static final String WORDS = "has not finished a write for " + LIMIT.toSeconds() + " s";

    /** A leader that the others can do without gets less time, because all writes wait for its disk. */
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(1);

    /** A new segment of the log takes several syncs. */
    private static final int TIMES_SLOWER = 5;

    private static final long NOTHING_WAITS = Long.MIN_VALUE;

    private long stuckAt = NOTHING_WAITS;
    private long sinceNanos;

    /**
     * Whether an entry has waited for {@link #LIMIT}, from the first look that saw it, while the disk stored nothing at all.
     *
     * @param stored the index of the last entry on the disk
     * @param due the index up to which entries should be there
     * @param atLeast a slow process may take this long for a write on a sound disk
     */
    public boolean look(long stored, long due, Duration atLeast, long nowNanos) {
        return waited(stored, due, nowNanos).compareTo(Durations.max(LIMIT, atLeast)) >= 0;
    }

    /**
     * How long a leader's disk may lack an entry that a majority of the voters has stored.
     *
     * @param followerTook how long a follower took to store it
     */
    public static Duration leaderLimit(Duration followerTook, Duration atLeast) {
        return Durations.max(LEADER_LIMIT, Durations.max(followerTook.multipliedBy(TIMES_SLOWER), atLeast));
    }

    /** For how long the disk has stored nothing although an entry waits. */
    public synchronized Duration waited(long stored, long due, long nowNanos) {
        long at = due > stored ? stored : NOTHING_WAITS;
        if (at != stuckAt) {
            stuckAt = at;
            sinceNanos = nowNanos;
        }
        return at == NOTHING_WAITS ? Duration.ZERO : Duration.ofNanos(nowNanos - sinceNanos);
    }
}
