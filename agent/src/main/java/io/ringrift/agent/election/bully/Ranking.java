package io.ringrift.agent.election.bully;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * What follows from a member's rank when it runs for election. These rules keep the number of messages proportional to
 * the number of members, even if the best member is slow or dead.
 */
final class Ranking {
    /** A member with at most this many better ones asks everybody. Any other first asks one, then this many. */
    static final int FRONT_RUNNERS = 3;

    private static final Duration DELAY_PER_RANK = Duration.ofMillis(200);

    private static final int MOST_DOUBLINGS = 5;

    private Ranking() {}

    /**
     * How much longer than a front runner a member waits before it runs for election. However slow the best member is,
     * at most five others a second begin to compete with it.
     *
     * @param better the number of living members that rank higher
     * @param attempts how often it has tried since it last knew a leader; each doubles a further wait, so that an
     *     overloaded cluster leaves its CPU to the front runners
     */
    static Duration delay(int better, int attempts) {
        if (better <= FRONT_RUNNERS) {
            return Duration.ZERO;
        }
        long backoffSeconds = (1L << Math.min(attempts, MOST_DOUBLINGS)) - 1;
        return DELAY_PER_RANK.multipliedBy(better - FRONT_RUNNERS).plusSeconds(backoffSeconds);
    }

    /** Sorts the others by their distance in rank from {@code self}, because the nearest are the likeliest rivals. */
    static List<String> nearestFirst(String self, Collection<String> others, Comparator<String> ranking) {
        List<String> above = others.stream()
                .filter(other -> ranking.compare(other, self) > 0)
                .sorted(ranking)
                .toList();
        List<String> below = others.stream()
                .filter(other -> ranking.compare(other, self) < 0)
                .sorted(ranking.reversed())
                .toList();
        List<String> sorted = new ArrayList<>();
        for (int distance = 0; sorted.size() < above.size() + below.size(); distance++) {
            if (distance < above.size()) {
                sorted.add(above.get(distance));
            }
            if (distance < below.size()) {
                sorted.add(below.get(distance));
            }
        }
        return sorted;
    }
}
