package io.ringrift.client;

import java.time.Duration;
import java.util.Optional;

/** Says when a claim's next heartbeat is due. All times are {@link System#nanoTime}. Not thread-safe. */
final class HeartbeatSchedule {
    private static final int HEARTBEATS_PER_LEASE = 4;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(200);

    /** The lease runs out while the agent restarts, so the next try must not wait for a whole interval. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    private Duration interval;
    private long due;

    /** @param lease zero if the claim has none */
    HeartbeatSchedule(Duration lease, long now) {
        interval = intervalFor(lease);
        due = now + interval.toNanos();
    }

    /** @param lease how long the claim lasts from now on; empty if the heartbeat has failed */
    void sent(Optional<Duration> lease, long now) {
        interval = lease.map(HeartbeatSchedule::intervalFor).orElse(interval);
        due = now + (lease.isPresent() ? interval : Patience.shorter(interval, AFTER_FAILURE)).toNanos();
    }

    Duration interval() {
        return interval;
    }

    Duration untilDue(long now) {
        return Duration.ofNanos(Math.max(0, due - now));
    }

    static Duration intervalFor(Duration lease) {
        return lease.isZero()
                ? LONGEST_PAUSE
                : Patience.longer(
                        SHORTEST_PAUSE, Patience.shorter(LONGEST_PAUSE, lease.dividedBy(HEARTBEATS_PER_LEASE)));
    }
}
