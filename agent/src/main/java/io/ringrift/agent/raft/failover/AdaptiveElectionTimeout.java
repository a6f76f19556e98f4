package io.ringrift.agent.raft.failover;

import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.time.Durations;
import io.ringrift.agent.time.RecentRange;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Extends the election timeout while heartbeats arrive late, as they do on busy machines. A voter tolerates twice the
 * longest gap of the last 30 to 60 s, if that gap exceeded the shortest election timeout. Times are nanoseconds of a
 * monotonic clock. Thread-safe.
 *
 * <p>Gaps that a leader measures only keep it from stepping down. They never delay an election, because a leader cannot
 * tell slowness from a failure: it may have been frozen and replaced, or its follower may have been.
 */
public final class AdaptiveElectionTimeout {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** More would not help: in the default profile, Ratis makes a leader step down after a longer pause. */
    private static final Duration RESTORE_PAUSE = Duration.ofSeconds(1);

    private static final Duration AFTER_RESTORE_STEP = Duration.ofSeconds(10);

    private final long usualNanos;
    private final long mostNanos;
    private final Duration alwaysTolerated;
    private final RecentRange followerGaps = new RecentRange(PERIOD);
    private final RecentRange leaderGaps = new RecentRange(PERIOD);
    private OptionalLong restoreNanos = OptionalLong.empty();
    private final RecentRange silences = new RecentRange(Duration.ofMillis(500));

    public AdaptiveElectionTimeout(RaftTimes times) {
        usualNanos = times.min().toNanos();
        mostNanos = times.longestBorne().toNanos();
        alwaysTolerated = times.alwaysTolerated();
    }

    /** The silence that is tolerated even if no heartbeat was late before. */
    public synchronized Duration leastTolerated(long nowNanos) {
        return isRestoring(nowNanos) ? Durations.max(alwaysTolerated, RESTORE_PAUSE) : alwaysTolerated;
    }

    public synchronized boolean isRestoring(long nowNanos) {
        return restoreNanos.isPresent() && nowNanos - restoreNanos.getAsLong() < AFTER_RESTORE_STEP.toNanos();
    }

    /** Records a gap between two messages of the leader. */
    public synchronized void followerSaw(long gapNanos, long nowNanos) {
        add(followerGaps, gapNanos, nowNanos);
    }

    /** Records a gap between two messages that this leader sent, or between two answers of one follower. */
    public synchronized void leaderSaw(long gapNanos, long nowNanos) {
        add(leaderGaps, gapNanos, nowNanos);
    }

    /** Records a step of a restore. It fills the heaps, and a full collection outlasts an election timeout. */
    public synchronized void restoring(long nowNanos) {
        restoreNanos = OptionalLong.of(nowNanos);
    }

    /** Whether a leader that has been silent for so long counts as late rather than gone. */
    public synchronized boolean followerTolerates(long silenceNanos, long nowNanos) {
        return tolerates(followerGaps, silenceNanos, nowNanos);
    }

    /**
     * Whether a follower that has been silent for so long counts as late rather than gone.
     *
     * @param askedNanos the time since the last heartbeat was sent; if it is long, the leader itself was stalled
     */
    public synchronized boolean leaderTolerates(long silenceNanos, long askedNanos, long nowNanos) {
        silences.add(silenceNanos, nowNanos);
        // With another follower gone, one late answer costs the majority, and stepping down would only add an election.
        boolean anotherIsGone = silences.max(nowNanos).orElse(0) - silenceNanos > 4 * usualNanos;
        return ((askedNanos > usualNanos || anotherIsGone) && silenceNanos < mostNanos)
                || tolerates(leaderGaps, silenceNanos, nowNanos)
                || tolerates(followerGaps, silenceNanos, nowNanos);
    }

    /** A gap above the limit was an outage, and no timeout would have covered it. */
    private void add(RecentRange gaps, long gapNanos, long nowNanos) {
        if (gapNanos <= mostNanos) {
            gaps.add(gapNanos, nowNanos);
        }
    }

    private boolean tolerates(RecentRange gaps, long silenceNanos, long nowNanos) {
        long longest = gaps.max(nowNanos).orElse(0);
        long learned = longest > usualNanos ? Math.min(2 * longest, mostNanos) : 0;
        return silenceNanos < Math.max(learned, leastTolerated(nowNanos).toNanos());
    }
}
