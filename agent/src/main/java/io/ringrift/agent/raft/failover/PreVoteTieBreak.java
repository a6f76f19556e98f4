package io.ringrift.agent.raft.failover;

import io.ringrift.agent.raft.RaftTimes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Prevents split votes. In Ratis, two voters whose pre-votes cross grant each other's, and then both run. The longer
 * the round trips, the likelier that is. Here the better candidate refuses, and a voter that grants a pre-vote does not
 * run for one election timeout. Times are nanoseconds of a monotonic clock. Thread-safe.
 *
 * <p>The rule ends a second after the first pre-vote, so a candidate that cannot win does not block the others.
 */
public final class PreVoteTieBreak {
    private static final long APPLIES_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Comparator<Candidate> RANK = Comparator.comparingLong(Candidate::lastTerm)
            .thenComparingLong(Candidate::lastIndex)
            .thenComparing(Candidate::peer, Comparator.reverseOrder());

    /** A peer and the last entry of its log. The newer log is better, and then the lower name. */
    public record Candidate(String peer, long lastTerm, long lastIndex) {}

    private record Request(Candidate self, long nanos) {}

    private final long timeoutNanos;

    /** This voter's own pre-votes that are under way or granted, by the voter that was asked. */
    private final Map<String, Request> asked = new HashMap<>();

    private OptionalLong firstNanos = OptionalLong.empty();
    private OptionalLong grantedNanos = OptionalLong.empty();

    public PreVoteTieBreak(RaftTimes times) {
        timeoutNanos = times.max().toNanos();
    }

    /** Whether this voter may ask another for a pre-vote now. */
    public synchronized boolean mayAsk(Candidate self, String voter, long nowNanos) {
        if (yields(nowNanos)) {
            return false;
        }
        asked.put(voter, new Request(self, nowNanos));
        return true;
    }

    /** That voter refused, or could not be reached. */
    public synchronized void refusedBy(String voter) {
        asked.remove(voter);
    }

    /** Whether to refuse this candidate's pre-vote, because it crossed this voter's own, which is better. */
    public synchronized boolean refuses(Candidate other, long nowNanos) {
        Request own = asked.get(other.peer);
        return applies(nowNanos)
                && own != null
                && nowNanos - own.nanos < timeoutNanos
                && RANK.compare(own.self, other) > 0;
    }

    /** This voter has granted a pre-vote. */
    public synchronized void granted(long nowNanos) {
        grantedNanos = OptionalLong.of(nowNanos);
        asked.clear();
    }

    /** Whether this voter leaves the election to another. */
    public synchronized boolean yields(long nowNanos) {
        return applies(nowNanos) && grantedNanos.isPresent() && nowNanos - grantedNanos.getAsLong() < timeoutNanos;
    }

    /** A leader was heard, so the next pre-vote belongs to another election. */
    public synchronized void reset() {
        asked.clear();
        firstNanos = OptionalLong.empty();
        grantedNanos = OptionalLong.empty();
    }

    private boolean applies(long nowNanos) {
        if (firstNanos.isEmpty()) {
            firstNanos = OptionalLong.of(nowNanos);
        }
        return nowNanos - firstNanos.getAsLong() < APPLIES_NANOS;
    }
}
