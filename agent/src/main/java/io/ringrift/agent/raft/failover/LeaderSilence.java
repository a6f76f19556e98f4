package io.ringrift.agent.raft.failover;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Tells a slow leader from one that failed, so that only slowness extends the election timeout. A gap after which the
 * leader still leads is slowness. A gap that led to an election is a failure, even if the leader returns, unless that
 * happens twice within three seconds. Times are nanoseconds of a monotonic clock. Thread-safe.
 */
public final class LeaderSilence {
    private static final long REPEATED_NANOS = Duration.ofSeconds(3).toNanos();

    /** A change of roles runs cold code and syncs files, which says nothing about later heartbeats. */
    private static final long SETTLING_NANOS = Duration.ofMillis(500).toNanos();

    private final AdaptiveElectionTimeout timeout;
    private Heard leader = Heard.NOBODY;
    private long leaderSinceNanos;
    private Heard deposed = Heard.NOBODY;
    private long newestTerm;
    private OptionalLong lastReturnNanos = OptionalLong.empty();

    private record Heard(String peer, long term, long nanos) {
        private static final Heard NOBODY = new Heard("", 0, 0);
    }

    public LeaderSilence(AdaptiveElectionTimeout timeout) {
        this.timeout = timeout;
    }

    /** This voter has entered a term, as a candidate or by answering one. */
    public synchronized void entered(long term) {
        if (term > newestTerm) {
            deposed = leader.term == newestTerm ? leader : deposed;
            newestTerm = term;
        }
    }

    /** A message came from the peer that leads, or led, in this term. */
    public synchronized void heard(String peer, long term, long nowNanos) {
        entered(term);
        if (term < newestTerm) {
            if (term == deposed.term) {
                returned(nowNanos);
            }
            return;
        }
        if (term > leader.term) {
            leaderSinceNanos = nowNanos;
        } else if (leader.nanos - leaderSinceNanos >= SETTLING_NANOS) {
            timeout.followerSaw(nowNanos - leader.nanos, nowNanos);
        }
        leader = new Heard(peer, term, nowNanos);
    }

    private void returned(long nowNanos) {
        if (lastReturnNanos.isPresent() && nowNanos - lastReturnNanos.getAsLong() < REPEATED_NANOS) {
            timeout.followerSaw(nowNanos - deposed.nanos, nowNanos);
        }
        lastReturnNanos = OptionalLong.of(nowNanos);
        deposed = Heard.NOBODY;
    }

    /** Whether a pre-vote is too early. That never holds for the leader itself, or for a candidate of a later term. */
    public synchronized boolean isTolerated(String candidate, long term, long nowNanos) {
        return toleranceLeft(candidate, term, nowNanos) > 0;
    }

    /** By how many nanoseconds a pre-vote is too early; 0 if it is not. */
    public synchronized long toleranceLeft(String candidate, long term, long nowNanos) {
        return term <= leader.term && !candidate.equals(leader.peer)
                ? Math.max(0, timeout.followerTolerance(nowNanos) - (nowNanos - leader.nanos))
                : 0;
    }

    /** The leader of this term asks for so much tolerance. A deposed leader's request does not count. */
    public synchronized void toleranceRequested(long term, long millis) {
        if (term >= newestTerm) {
            timeout.grant(millis);
        }
    }
}
