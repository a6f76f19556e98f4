package io.ringrift.agent;

import java.time.Duration;

/**
 * Decides when the heap grows and when it shrinks. At rest its young generation is half a megabyte, which a busy agent would collect dozens of times a
 * second. So it grows once requests come quickly, and stays large until the {@link Leftovers} are collected.
 *
 * <p>Pure. Not thread-safe.
 */
final class HeapSizing {
    /** The time between two looks. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Requests between two looks. With fewer, collecting takes about a hundredth of a core, which is not worth 12 MB. */
    static final int BUSY = 750;

    /** What to do with the heap. Growing and shrinking each stop the process for a full collection. */
    enum Step {
        NONE,
        GROW,
        SHRINK
    }

    private final Leftovers leftovers = new Leftovers();
    private long seen;
    private boolean large;

    /**
     * Ask every {@link #INTERVAL}.
     *
     * @param raft whether this node runs a Raft peer
     * @param requests how many requests on the replicated state it has applied or forwarded; starts anew with each peer
     * @param now time since this process started
     */
    Step look(boolean raft, long requests, Duration now) {
        boolean busy = requests - seen >= BUSY;
        seen = requests;
        if (leftovers.worthCollecting(raft || busy, now)) {
            large = false;
            return Step.SHRINK;
        }
        if (busy && !large) {
            large = true;
            return Step.GROW;
        }
        return Step.NONE;
    }
}
