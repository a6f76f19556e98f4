package io.ringrift.agent;

import java.time.Duration;

/**
 * Decides when the heap is collected as a whole. The serial collector does that to the part that lives long only when it may grow no further, so what
 * a start or a Raft peer leaves there would stay for good: half a megabyte of an agent at rest, and what the replicated state held. So it is done as soon
 * as either is over; beside a Raft peer never, for a pause of this kind can cost a leader.
 *
 * <p>Not safe for use by several threads.
 */
final class Leftovers {
    /** A start, and the end of a Raft peer, are over by then. */
    static final Duration SETTLED = Duration.ofSeconds(30);

    /** After the first collection Java gives back nothing of what is free, after the second a tenth, then four tenths, then all. */
    static final int COLLECTIONS = 4;

    private Duration quietSince = Duration.ZERO;
    private int collections;

    /**
     * Whether to collect now.
     *
     * @param inUse whether this node runs a Raft peer, or is busy
     * @param now time since this process started
     */
    boolean worthCollecting(boolean inUse, Duration now) {
        if (inUse) {
            quietSince = now;
            collections = 0;
            return false;
        }
        boolean due = collections < COLLECTIONS && now.minus(quietSince).compareTo(SETTLED) >= 0;
        if (due) {
            collections++;
        }
        return due;
    }
}
