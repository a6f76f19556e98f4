package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.raft.RaftTimes;
import java.time.Duration;

/**
 * How late voters have heard each other of late. Where they share busy machines that is long before anybody is gone, so a silence is borne for twice as long as the longest one that ended by itself
 * in this half minute or the one before. Where heartbeats come in time nothing is borne beyond the election timeouts. Moments are those of one clock that never goes back. Thread-safe.
 */
public final class AdaptiveElectionTimeout {
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(30).toNanos();

    private final long usualNanos;
    private final long mostNanos;
    private long sinceNanos;
    private long longestNanos;
    private long longestBeforeNanos;

    /** Of voters with these times. */
    public AdaptiveElectionTimeout(RaftTimes times) {
        usualNanos = times.min().toNanos();
        mostNanos = times.longestBorne().toNanos();
    }

    /** A silence ended. One that was too long to be borne teaches nothing: whoever was silent had ended, or was cut off. */
    public synchronized void ended(long silenceNanos, long nowNanos) {
        turn(nowNanos);
        if (silenceNanos <= mostNanos) {
            longestNanos = Math.max(longestNanos, silenceNanos);
        }
    }

    /** Whether whoever has been silent for so long is taken to be late, and not gone. */
    public synchronized boolean bears(long silenceNanos, long nowNanos) {
        turn(nowNanos);
        long longest = Math.max(longestNanos, longestBeforeNanos);
        return longest > usualNanos && silenceNanos < Math.min(2 * longest, mostNanos);
    }

    /** The same of whoever was asked last so long ago: where that is later than usual, this process stood still itself, and the answer may wait to be read. */
    public boolean bears(long silenceNanos, long askedNanos, long nowNanos) {
        return (askedNanos > usualNanos && silenceNanos < mostNanos) || bears(silenceNanos, nowNanos);
    }

    private void turn(long nowNanos) {
        long age = nowNanos - sinceNanos;
        if (age >= REMEMBERED_NANOS) {
            longestBeforeNanos = age < 2 * REMEMBERED_NANOS ? longestNanos : 0;
            longestNanos = 0;
            sinceNanos = nowNanos;
        }
    }
}
