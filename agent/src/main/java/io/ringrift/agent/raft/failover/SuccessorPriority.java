package io.ringrift.agent.raft.failover;

import java.time.Duration;
import java.util.Optional;

/**
 * Leaves a handover's election to the chosen successor. Cold code, a slow sync or a wait for CPU can make that election
 * outlast an election timeout, and any other voter would then run and could win. Times are nanoseconds of a monotonic
 * clock. Thread-safe.
 *
 * <p>The priority ends after a second, so a successor that fails does not block the others.
 */
public final class SuccessorPriority {
    private static final long LASTS_NANOS = Duration.ofSeconds(1).toNanos();

    private Optional<Handover> handover = Optional.empty();

    private record Handover(String successor, long fromTerm, long sinceNanos) {}

    /** The leader of this term, or of an earlier one, has chosen that successor. */
    public synchronized void begin(String successor, long fromTerm, long nowNanos) {
        handover = Optional.of(new Handover(successor, fromTerm, nowNanos));
    }

    /** The successor has refused to run. */
    public synchronized void end() {
        handover = Optional.empty();
    }

    /** A message came from the leader of this term. */
    public synchronized void leaderHeard(long term) {
        handover = handover.filter(begun -> term <= begun.fromTerm);
    }

    /** Whether this candidate must not get a pre-vote, because another one has priority. */
    public synchronized boolean excludes(String candidate, long nowNanos) {
        return current(nowNanos)
                .filter(begun -> !begun.successor.equals(candidate))
                .isPresent();
    }

    /** For how much longer this candidate has priority; zero if it has none. */
    public synchronized Duration left(String candidate, long nowNanos) {
        return current(nowNanos)
                .filter(begun -> begun.successor.equals(candidate))
                .map(begun -> Duration.ofNanos(LASTS_NANOS - (nowNanos - begun.sinceNanos)))
                .orElse(Duration.ZERO);
    }

    private Optional<Handover> current(long nowNanos) {
        return handover.filter(begun -> nowNanos - begun.sinceNanos < LASTS_NANOS);
    }
}
