package io.ringrift.client;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides from the agent's answers whether a task may run, for one start of it. All times are {@link System#nanoTime}.
 * The rules are those of Python's {@code Tenure}. Not thread-safe.
 */
final class Tenure {
    private static final Duration LOST_AFTER = Duration.ofSeconds(2);
    private static final Duration MARGIN = Duration.ofSeconds(1);
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** An older answer expires before the next one arrives, if that is held for 0.5 s and is equally slow. */
    private static final Duration LATE = Duration.ofMillis(750);

    private final long settle;
    private OptionalLong epoch = OptionalLong.empty();
    private boolean superseded;
    private long start;
    private long end;
    private OptionalLong woke = OptionalLong.empty();
    private long recheckEnd;

    Tenure(Duration grace, boolean fenced) {
        settle = fenced ? 0 : LOST_AFTER.plus(grace).plus(MARGIN).toNanos();
    }

    /**
     * @param sinceEpoch the first epoch of the agent's unbroken leadership, or 0 if it names none
     * @param mayStart the agent knows that all earlier tasks have ended
     * @param made the earliest time at which the agent can have made the answer
     */
    void heard(Leader leader, long sinceEpoch, boolean mayStart, long made, long now) {
        long lowest = sinceEpoch > 0 ? sinceEpoch : leader.epoch();
        superseded |= epoch.isPresent() && (epoch.getAsLong() < lowest || epoch.getAsLong() > leader.epoch());
        if (superseded || !leader.isSelf()) {
            recheckEnd = isRechecking(now) ? now : recheckEnd;
            return;
        }
        long expiry = made + LOST_AFTER.toNanos();
        long delay = now - made > LATE.toNanos() ? Math.max(0, expiry - now) : 0;
        if (epoch.isEmpty() || (made - end >= 0 && !isRechecking(made))) {
            start = now + Math.max(settle, delay);
        }
        if (mayStart && start - now > delay) {
            start = now + delay;
        }
        epoch = OptionalLong.of(leader.epoch());
        end = expiry;
    }

    /** The JVM could not ask in that time. A running task may go on while it asks once more. */
    void stalled(long since, long now) {
        if (epoch(since).isPresent()) {
            woke = OptionalLong.of(now);
            recheckEnd = now + RECHECK.toNanos();
        }
    }

    boolean isRechecking(long now) {
        return woke.isPresent() && now - recheckEnd < 0;
    }

    /** How long that question has delayed the stop. This counts towards the grace. */
    Duration borrowed(long now) {
        long until = isRechecking(now) ? now : recheckEnd;
        return Duration.ofNanos(Math.max(0, Math.min(until - woke.orElse(until), until - end)));
    }

    /** For how long the last answer of this unbroken leadership is still trusted. It is negative after that. */
    Duration trustedFor(long now) {
        return Duration.ofNanos(end - now);
    }

    /** The age of that answer. */
    Duration sinceConfirmed(long now) {
        return LOST_AFTER.minus(trustedFor(now));
    }

    /** The epoch under which code may start now. */
    OptionalLong epoch(long now) {
        return !superseded && now - start >= 0 && now - end < 0 ? epoch : OptionalLong.empty();
    }

    /** The highest epoch of this unbroken leadership, even after its end. */
    long latestEpoch() {
        return epoch.orElseThrow();
    }

    /** Whether the agent has led, and another one may have led since. */
    boolean isSuperseded() {
        return superseded;
    }
}
