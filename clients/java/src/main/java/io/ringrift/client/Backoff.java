package io.ringrift.client;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * One worker's failures in a row with one type of work. Times are {@code nanoTime}. Thread-safe.
 *
 * <p>Failures alone do not tell a broken worker from bad items, so a failing worker holds back only in favour of others:
 * it rests whenever they have completed something, and leaves last attempts to them while they work.
 */
final class Backoff {
    private static final int FAILURES_IN_A_ROW = 2;
    private static final Duration FIRST_REST = Duration.ofMillis(500);
    private static final Duration LONGEST_REST = Duration.ofSeconds(60);
    /** A worker that is between two items holds none, but it has just completed one. */
    private static final Duration BETWEEN_ITEMS = Duration.ofSeconds(5);

    private Streak streak = new Streak();

    private static final class Streak {
        private long failures;
        private OptionalLong completed = OptionalLong.empty();
        private OptionalLong othersWorkUntil = OptionalLong.empty();
        private OptionalLong restsUntil = OptionalLong.empty();
        private boolean othersHold;
        private boolean othersSucceed;
        private boolean restIsDue;
        private Duration nextRest = FIRST_REST;
    }

    synchronized void failed() {
        streak.failures++;
        streak.restIsDue = true;
    }

    synchronized void succeeded() {
        streak = new Streak();
    }

    synchronized boolean isFailing() {
        return streak.failures >= FAILURES_IN_A_ROW;
    }

    /**
     * Takes in the state of the type, and returns whether a rest begins.
     *
     * @param completed its number of completed items, which falls when results expire or are deleted
     * @param othersHold another worker holds one of its items
     */
    synchronized boolean observe(long completed, boolean othersHold, long nowNanos) {
        if (!isFailing()) {
            return false;
        }
        if (completed > streak.completed.orElse(completed)) {
            streak.othersSucceed = true;
            streak.othersWorkUntil = OptionalLong.of(nowNanos + BETWEEN_ITEMS.toNanos());
        }
        streak.completed = OptionalLong.of(completed);
        streak.othersHold = othersHold;
        if (!streak.restIsDue || !streak.othersSucceed) {
            return false;
        }
        // Each rest needs a new failure here, and a new success elsewhere.
        streak.restIsDue = false;
        streak.othersSucceed = false;
        streak.restsUntil = OptionalLong.of(nowNanos + streak.nextRest.toNanos());
        streak.nextRest = Patience.shorter(LONGEST_REST, streak.nextRest.multipliedBy(2));
        return true;
    }

    /** No agent has answered, so last attempts wait until the next {@link #observe}. */
    synchronized void assumeOthers() {
        streak.othersHold = isFailing();
    }

    /** How long work of this type is still not to be claimed. */
    synchronized Duration rest(long nowNanos) {
        return Duration.ofNanos(Math.max(0, streak.restsUntil.orElse(nowNanos) - nowNanos));
    }

    synchronized boolean sparesLastAttempts(long nowNanos) {
        return streak.othersHold || streak.othersWorkUntil.orElse(nowNanos) - nowNanos > 0;
    }
}
