package io.ringrift.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One worker's failures since its last success, for each type of work. Times are {@code nanoTime}. Thread-safe. */
final class Backoff {
    private static final Duration FIRST = Duration.ofMillis(500);
    private static final Duration LONGEST = Duration.ofSeconds(10);
    private static final int MAX_REMEMBERED = 100;

    private final Map<String, Streak> streaks = new HashMap<>();

    private static final class Streak {
        private final Set<String> ids = new LinkedHashSet<>();
        private Duration nextPause = Duration.ZERO;
        private long untilNanos;
    }

    /** Returns how long no work of this type is to be claimed: not at all after one failure, then ever longer. */
    synchronized Duration failed(String type, String id, long nowNanos) {
        Streak streak = streaks.getOrDefault(type, new Streak());
        streaks.put(type, streak);
        streak.ids.remove(id);
        streak.ids.add(id);
        if (streak.ids.size() > MAX_REMEMBERED) {
            streak.ids.remove(streak.ids.iterator().next());
        }
        Duration pause = streak.nextPause;
        streak.nextPause = Patience.shorter(LONGEST, Patience.longer(FIRST, pause.multipliedBy(2)));
        streak.untilNanos = nowNanos + pause.toNanos();
        return pause;
    }

    synchronized void succeeded(String type) {
        streaks.remove(type);
    }

    synchronized boolean isFailing(String type) {
        return streaks.containsKey(type);
    }

    /** How long work of this type is still not to be claimed; empty if it may be. */
    synchronized Optional<Duration> pauseLeft(String type, long nowNanos) {
        return Optional.ofNullable(streaks.get(type))
                .filter(streak -> streak.untilNanos - nowNanos > 0)
                .map(streak -> Duration.ofNanos(streak.untilNanos - nowNanos));
    }

    /** Whether this item failed here and others did too, so that the fault may be the worker's and not the item's. */
    synchronized boolean failedAmongOthers(String type, String id) {
        Streak streak = streaks.get(type);
        return streak != null && streak.ids.size() > 1 && streak.ids.contains(id);
    }
}
