package io.ringrift.agent.raft.failover;

import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.raft.health.VoterComparison;
import io.ringrift.agent.time.Durations;
import io.ringrift.agent.time.RecentRange;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Extends the election timeout while heartbeats arrive late, as they do on busy machines. A voter tolerates twice the
 * longest gap of the last 30 to 60 s, if that gap exceeded the shortest election timeout. Times are nanoseconds of a
 * monotonic clock. Thread-safe.
 *
 * <p>Gaps that a leader measures only keep it from stepping down. They never delay an election, because a leader cannot
 * tell slowness from a failure: it may have been frozen and replaced, or its follower may have been.
 *
 * <p>A leader also requests a tolerance from its followers while an unfenced function runs behind it. That function's
 * successor waits for seconds, so a quick election would gain it little, and a needless one costs it much.
 */
public final class AdaptiveElectionTimeout {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** More would not help: in the default profile, Ratis makes a leader step down after a longer pause. */
    private static final Duration RESTORE_PAUSE = Duration.ofSeconds(1);

    private static final Duration AFTER_RESTORE_STEP = Duration.ofSeconds(10);

    /** This covers a pause of 0.5 s between two heartbeats, and leaves time to replace a lost host within a second. */
    private static final Duration UNFENCED_TOLERANCE = Duration.ofMillis(700);

    /** A client that has not asked for so long has stopped its function. */
    private static final Duration AFTER_UNFENCED_REQUEST = Duration.ofSeconds(2);

    /** Pauses that are further apart cannot add up to a slow disk or a lossy link. */
    private static final Duration AFTER_PAUSE = Duration.ofSeconds(2);

    private final long usualNanos;
    private final long mostNanos;
    private final Duration alwaysTolerated;
    private final RecentRange followerGaps = new RecentRange(PERIOD);
    private final RecentRange leaderGaps = new RecentRange(PERIOD);
    private OptionalLong restoreNanos = OptionalLong.empty();
    private OptionalLong unfencedNanos = OptionalLong.empty();
    private OptionalLong pausedNanos = OptionalLong.empty();
    private long grantedNanos;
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

    /** Whether this voter is in a restore, or has just had a pause that it asks its followers to tolerate. */
    public synchronized boolean isToleratingPauses(long nowNanos) {
        return isRestoring(nowNanos) || isWithin(AFTER_PAUSE, pausedNanos, nowNanos);
    }

    /** Records for how long this leader's process did not run. */
    public synchronized void leaderPaused(long pauseNanos, long nowNanos) {
        if (pauseNanos >= VoterComparison.LATE_ANSWER.toNanos()
                && pauseNanos < requested(nowNanos).toNanos()) {
            pausedNanos = OptionalLong.of(nowNanos);
        }
    }

    private boolean isRestoring(long nowNanos) {
        return isWithin(AFTER_RESTORE_STEP, restoreNanos, nowNanos);
    }

    /** Records a request of a client that runs an unfenced function whenever this node leads. */
    public synchronized void unfencedClientHeard(long nowNanos) {
        unfencedNanos = OptionalLong.of(nowNanos);
    }

    /** The silence that this node, as leader, asks its followers to tolerate. Zero in a profile with fixed timeouts. */
    public synchronized Duration requested(long nowNanos) {
        return mostNanos > 0 && isWithin(AFTER_UNFENCED_REQUEST, unfencedNanos, nowNanos)
                ? UNFENCED_TOLERANCE
                : Duration.ZERO;
    }

    /** Takes the leader's latest request, as far as this voter's profile allows. */
    public synchronized void grant(long requestedMillis) {
        grantedNanos = Math.clamp(TimeUnit.MILLISECONDS.toNanos(requestedMillis), 0, mostNanos);
    }

    /** Records a gap between two messages of the leader. */
    public synchronized void followerSaw(long gapNanos, long nowNanos) {
        // A pause that the granted tolerance covers must not extend it, or the next failover would take over a second.
        if (gapNanos <= grantedNanos / 2 || gapNanos > grantedNanos) {
            add(followerGaps, gapNanos, nowNanos);
        }
    }

    /** Records a gap between two messages that this leader sent, or between two answers of one follower. */
    public synchronized void leaderSaw(long gapNanos, long nowNanos) {
        add(leaderGaps, gapNanos, nowNanos);
    }

    /** Records a step of a restore. It fills the heaps, and a full collection outlasts an election timeout. */
    public synchronized void restoring(long nowNanos) {
        restoreNanos = OptionalLong.of(nowNanos);
    }

    /** For how many nanoseconds a silent leader counts as late rather than gone. */
    public synchronized long followerTolerance(long nowNanos) {
        return Math.max(grantedNanos, tolerance(followerGaps, nowNanos));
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
                || silenceNanos < requested(nowNanos).toNanos()
                || silenceNanos < tolerance(leaderGaps, nowNanos)
                || silenceNanos < tolerance(followerGaps, nowNanos);
    }

    /** A gap above the limit was an outage, and no timeout would have covered it. */
    private void add(RecentRange gaps, long gapNanos, long nowNanos) {
        if (gapNanos <= mostNanos) {
            gaps.add(gapNanos, nowNanos);
        }
    }

    private long tolerance(RecentRange gaps, long nowNanos) {
        long longest = gaps.max(nowNanos).orElse(0);
        long learned = longest > usualNanos ? Math.min(2 * longest, mostNanos) : 0;
        return Math.max(learned, leastTolerated(nowNanos).toNanos());
    }

    private static boolean isWithin(Duration time, OptionalLong sinceNanos, long nowNanos) {
        return sinceNanos.isPresent() && nowNanos - sinceNanos.getAsLong() < time.toNanos();
    }
}
