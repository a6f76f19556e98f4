package io.ringrift.agent.gateway.leader;

import io.ringrift.agent.time.RecentRange;
import java.time.Duration;
import java.util.Optional;

/** Decides when a distant leader has left forwarded requests unanswered for too long. Pure; not thread-safe. */
final class OverdueForwards {
    /** A nearer member is told of a new leader soon enough, and asking would only take CPU from the election. */
    static final Duration FAR = Duration.ofMillis(20);

    /** How much slower than the fastest recent request one may be. */
    static final Duration MARGIN = Duration.ofMillis(100);

    /** By then a new leader has announced itself, or there is none. */
    static final Duration LONGEST_SEARCH = Duration.ofSeconds(3);

    private static final Duration BETWEEN_SEARCHES = Duration.ofSeconds(10);

    private final RecentRange latencies = new RecentRange(Duration.ofMinutes(5));
    private int open;
    private long epoch;
    private Optional<Duration> waitingSince = Optional.empty();

    /** A request was forwarded to the leader of this epoch. */
    void sent(long toEpoch, Duration now) {
        open++;
        if (toEpoch != epoch
                || waitingSince
                        .filter(since -> isWithin(since, BETWEEN_SEARCHES, now))
                        .isEmpty()) {
            epoch = toEpoch;
            waitingSince = Optional.of(now);
        }
    }

    void answered(Duration sentAt, Duration now) {
        open--;
        latencies.add(now.minus(sentAt).toNanos(), now.toNanos());
        waitingSince = open > 0 ? Optional.of(now) : Optional.empty();
    }

    /** The request is held and sent again, so the wait goes on. */
    void failed() {
        open--;
    }

    /** When to ask the voters, which may be in the past. Empty if there is no reason to. */
    Optional<Duration> searchAt(long knownEpoch, Duration now) {
        Duration fastest = Duration.ofNanos(latencies.min(now.toNanos()).orElse(MARGIN.toNanos()));
        return waitingSince
                .filter(since -> knownEpoch == epoch && fastest.compareTo(FAR) >= 0)
                .map(since -> since.plus(fastest).plus(MARGIN))
                .filter(start -> isWithin(start, LONGEST_SEARCH, now));
    }

    private static boolean isWithin(Duration start, Duration length, Duration now) {
        return now.minus(start).compareTo(length) < 0;
    }
}
