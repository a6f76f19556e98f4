package io.ringrift.agent.output;

import java.time.Duration;

/**
 * Bounds the output on its way to one store: the requests and bytes under way, and the bytes per second. Large messages
 * may use only half of each, so that jobs that flood do not crowd out the others.
 */
public final class Throttle {
    public static final int MAX_REQUESTS = 256;

    private static final int MAX_BYTES = 1 << 20;
    private static final long BYTES_PER_SECOND = 4 << 20;
    private static final long BURST_BYTES = 2 * BYTES_PER_SECOND;
    private static final int SMALL_BYTES = 4 << 10;

    private int requests;
    private long bytes;
    private long burst;
    private long drainedMillis;

    /** If this returns true, call {@link #finished} later. */
    public boolean admits(int size, Duration now) {
        burst = Math.max(0, burst - (now.toMillis() - drainedMillis) * BYTES_PER_SECOND / 1000);
        drainedMillis = now.toMillis();
        int share = size <= SMALL_BYTES ? 1 : 2;
        if (requests >= MAX_REQUESTS / share
                || bytes + size > MAX_BYTES / share
                || burst + size > BURST_BYTES / share) {
            return false;
        }
        requests++;
        bytes += size;
        burst += size;
        return true;
    }

    public void finished(int size) {
        requests--;
        bytes -= size;
    }
}
