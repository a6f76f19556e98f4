package io.ringrift.operator.runtime;

/**
 * Decides when the heap's old part is worth collecting. The serial collector collects it only when it may grow no further, so that what a start or a
 * walk through the stages leaves there would stay for good. It is worth it when much has come since the last time, and nothing comes any more.
 *
 * <p>Told how many bytes are used at a fixed interval. Not safe for use by several threads.
 */
final class Leftovers {
    /** Less than this is not worth a pause of some 50 ms; nor is less than a thirty-second of what lives, for the pause grows with that. */
    static final long WORTH_BYTES = 2 << 20;

    private static final int WORTH_PART = 32;

    /** What an operator at rest adds between two looks is a fraction of this, or with many clusters of a thirty-second of what lives; one at work adds more. */
    static final long QUIET_BYTES = 256 << 10;

    private static final int QUIET_PART = 32;

    private long floor;
    private long previous;
    private boolean onceMore;

    /** Whether to collect now; if so, say {@link #collected} afterwards. */
    boolean worthCollecting(long usedBytes) {
        boolean quiet = usedBytes - previous < Math.max(QUIET_BYTES, usedBytes / QUIET_PART);
        previous = usedBytes;
        return quiet && (onceMore || usedBytes - floor > worth(floor));
    }

    /** What is held by soft references, or waits for a cleaner, goes the second time. */
    void collected(long usedBytes) {
        onceMore = previous - usedBytes > worth(usedBytes);
        floor = usedBytes;
        previous = usedBytes;
    }

    private static long worth(long aliveBytes) {
        return Math.max(WORTH_BYTES, aliveBytes / WORTH_PART);
    }
}
