package io.ringrift.agent.raft.failover;

import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Lengthens the election timeout while elections fail because the voters are too slow for it. Leases do not grow with
 * it. Times are nanoseconds of a monotonic clock. Thread-safe.
 *
 * <p>An election has failed if a vote came too late to count, or if its term ended before a leader had led for a
 * second. Silence is no failure: a voter that was cut off must not slow down the next failover. Each failure after the
 * first doubles the timeout, and every ten seconds without one halve it.
 *
 * <p>A voter that knows that it is short of CPU does not wait for failures.
 */
public final class ElectionBackoff {
    /** The shortest election timeout grows no further; the longest is twice that. */
    public static final Duration MOST = Duration.ofSeconds(4);

    /** About the CPU time that a process spends on its first election, with all that runs beside it. */
    private static final Duration ELECTION_CPU = Duration.ofMillis(75);

    /** Many times what a heartbeat costs before its code is compiled, so that heartbeats leave CPU for the rest. */
    private static final Duration CPU_BETWEEN_HEARTBEATS = Duration.ofMillis(10);

    private static final Duration LONGEST_HEARTBEAT_INTERVAL = MOST.dividedBy(8);
    private static final long HALVED_AFTER_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long LASTING_NANOS = Duration.ofSeconds(1).toNanos();

    private final Duration usual;
    private final Slowdown slowdown;
    private int failures;
    private long changedNanos;
    private long term;
    private boolean termBegunByElection;
    private OptionalLong ledSinceNanos = OptionalLong.empty();
    private long ledNanos;
    private boolean everLed;

    public ElectionBackoff(RaftTimes times, Slowdown slowdown) {
        this.usual = times.min();
        this.slowdown = slowdown;
    }

    /** The shortest election timeout at this moment. */
    public synchronized Duration timeout(long nowNanos) {
        forget(nowNanos);
        // A cold process needs longer for its first connections than a warm one for an election.
        Duration own = Durations.max(doubled(), everLed ? usual : usual.multipliedBy(2));
        return Durations.min(MOST, Durations.max(own, slowdown.timeFor(ELECTION_CPU)));
    }

    /**
     * Heartbeats renew the lease, so failures do not slow them down. Only a low limit does, while it stalls the leader
     * for longer than a lease anyway.
     */
    public Duration heartbeatInterval() {
        return Durations.max(
                Durations.divide(usual, 2),
                Durations.min(slowdown.timeFor(CPU_BETWEEN_HEARTBEATS), LONGEST_HEARTBEAT_INTERVAL));
    }

    /** A voter has answered a request for a vote or pre-vote. */
    public synchronized void answered(long askedNanos, long nowNanos) {
        // A candidate waits for one to two timeouts.
        boolean late = nowNanos - askedNanos > timeout(nowNanos).toNanos() * 3 / 2;
        boolean elected = ledSinceNanos.isPresent() && ledNanos - askedNanos >= 0;
        // Answers to requests from before the last change say nothing about the present timeout.
        if (late && !elected && (failures == 0 || askedNanos - changedNanos >= 0)) {
            fail(nowNanos);
        }
    }

    /** This voter has asked for a vote in this term, or was asked for one. */
    public synchronized void election(long ofTerm, long nowNanos) {
        if (ofTerm > term) {
            boolean lasted = ledSinceNanos.isPresent() && ledNanos - ledSinceNanos.getAsLong() >= LASTING_NANOS;
            if (termBegunByElection && !lasted) {
                fail(nowNanos);
            }
            enter(ofTerm, true);
        }
    }

    /** This voter has heard the leader of this term, or has sent something as that leader. */
    public synchronized void led(long inTerm, long nowNanos) {
        if (inTerm > term) {
            enter(inTerm, false);
        }
        if (inTerm == term) {
            ledSinceNanos = ledSinceNanos.isPresent() ? ledSinceNanos : OptionalLong.of(nowNanos);
            ledNanos = nowNanos;
            everLed = true;
        }
    }

    private void enter(long next, boolean byElection) {
        term = next;
        termBegunByElection = byElection;
        ledSinceNanos = OptionalLong.empty();
    }

    private void fail(long nowNanos) {
        forget(nowNanos);
        failures += doubled().compareTo(MOST) < 0 ? 1 : 0;
        changedNanos = nowNanos;
    }

    private void forget(long nowNanos) {
        while (failures > 0 && nowNanos - changedNanos >= HALVED_AFTER_NANOS) {
            failures--;
            changedNanos += HALVED_AFTER_NANOS;
        }
    }

    private Duration doubled() {
        return failures <= 1 ? usual : usual.multipliedBy(1L << (failures - 1));
    }
}
