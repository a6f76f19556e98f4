package io.ringrift.agent.handover;

import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Chooses the member to which the leader hands over, and slows down a series of handovers that repairs nothing. */
final class HandoverPlanner {
    /** Once every candidate has been tried, this is the time between two handovers. */
    private static final Duration BACKOFF = Duration.ofMinutes(10);

    private static final Duration FIRST_SKIP = Duration.ofSeconds(2);

    private final Map<String, Duration> skippedUntil = new HashMap<>();
    private Attempts attempts = Attempts.NONE;
    private Duration tookOver = Duration.ZERO;
    private Duration lastTrouble = Duration.ZERO;
    private Duration nextSkip = FIRST_SKIP;
    private boolean backsOff;

    void inherit(Attempts earlier, Duration now) {
        attempts = earlier;
        nextSkip = FIRST_SKIP;
        tookOver = now;
        lastTrouble = now;
    }

    void declined(String member, Duration now) {
        skippedUntil.put(member, now.plus(FIRST_SKIP));
    }

    /** Even a handover that fails may stop the functions that still run, so the pause doubles. */
    void notElected(String member, Duration now) {
        skippedUntil.put(member, now.plus(nextSkip));
        nextSkip = Durations.min(nextSkip.multipliedBy(2), BACKOFF);
    }

    /** Whether the last plan found a better member, but has to wait. */
    boolean backsOff() {
        return backsOff;
    }

    Optional<Handover> plan(Candidates view, OwnPrograms own, Map<String, ProgramReport> reports, Duration now) {
        skippedUntil.values().removeIf(until -> now.compareTo(until) >= 0);
        List<String> better = reports.keySet().stream()
                .filter(member -> view.mayHandOver() && view.canBeElected(member))
                .filter(member -> own.hasFewerThan(reports.get(member)))
                .toList();
        lastTrouble = better.isEmpty() ? lastTrouble : now;
        if (now.minus(lastTrouble).compareTo(BACKOFF) >= 0) {
            attempts = Attempts.NONE;
            nextSkip = FIRST_SKIP;
        }
        // If nothing runs here and nothing is being retried, a handover interrupts nothing.
        boolean triesAgain = now.minus(tookOver).compareTo(BACKOFF) >= 0 || (own.runsNothing() && !own.failing());
        List<String> allowed = better.stream()
                .filter(member -> triesAgain || !attempts.hasTried(member, own.failing()))
                .toList();
        backsOff = allowed.isEmpty() && !better.isEmpty();
        // A voter keeps the leadership when the stage rises.
        return allowed.stream()
                .filter(member -> !skippedUntil.containsKey(member))
                .min(Comparator.<String>comparingInt(
                                member -> -reports.get(member).ready())
                        .thenComparing(member -> attempts.hasTried(member, own.failing()))
                        .thenComparing(member -> !view.voters().contains(member))
                        .thenComparingInt(attempts::recency)
                        .thenComparing(Comparator.reverseOrder()))
                .map(member -> new Handover(member, Handover.Cause.of(own), attempts.plus(view.self(), own.failing())));
    }
}
