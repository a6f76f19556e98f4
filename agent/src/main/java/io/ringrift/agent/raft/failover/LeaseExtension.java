package io.ringrift.agent.raft.failover;

import io.ringrift.agent.time.RecentRange;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How much longer than usual a leader asks one follower to support its lease. A lease counts from the sending of a
 * heartbeat, so at a distance it would be over before the answer arrives. The extension is the shortest recent round
 * trip, which distance raises and load does not. It counts only if the follower confirms it; see {@link FormerLeases}.
 * Times are nanoseconds of a monotonic clock. Thread-safe.
 */
public final class LeaseExtension {
    /** A voter that starts assumes that its former run granted this much, so no later version may raise it. */
    public static final long MOST_MILLIS = 250;

    /** Rounding down leaves nearby voters without an extension, and keeps heartbeats identical. */
    private static final long STEP_MILLIS = 10;

    private final RecentRange roundTrips = new RecentRange(Duration.ofSeconds(5));

    public synchronized void answeredAfter(long roundTripNanos, long nowNanos) {
        roundTrips.add(roundTripNanos, nowNanos);
    }

    public synchronized long millis(long nowNanos) {
        long shortest = TimeUnit.NANOSECONDS.toMillis(roundTrips.min(nowNanos).orElse(0));
        return Math.min(MOST_MILLIS, shortest - shortest % STEP_MILLIS);
    }
}
