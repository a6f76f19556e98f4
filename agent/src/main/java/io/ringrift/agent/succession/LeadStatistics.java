package io.ringrift.agent.succession;

import java.time.Duration;
import java.util.Optional;

/** Measures what elections cost the functions behind this agent, for drills and the dry run. Not thread-safe. */
public final class LeadStatistics {
    /** A fenced client begins its task's id with this. */
    private static final String FENCED_PREFIX = "fenced-";

    /** A live client asks twice a second. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    private Duration unfencedUntil = Duration.ZERO;
    private Duration leaderless = Duration.ZERO;
    private Optional<Duration> lastObserved = Optional.empty();
    private boolean led;

    /**
     * @param leaderless the total time without an acting leader, since there first was one
     * @param unfenced whether a client that is not known to be fenced leads here, or waits to
     */
    public record Report(Duration leaderless, boolean unfenced) {}

    /** This node counts as a leader only while it may act. */
    public void observe(Optional<String> leader, String self, boolean mayAct, Duration now) {
        if (!led) {
            leaderless = leaderless.plus(now.minus(lastObserved.orElse(now)));
        }
        led = leader.filter(id -> mayAct || !id.equals(self)).isPresent();
        if (led || lastObserved.isPresent()) {
            lastObserved = Optional.of(now);
        }
    }

    /** @param task empty for an untracked client */
    public void heard(Optional<String> task, Duration now) {
        if (isUnfenced(task)) {
            unfencedUntil = now.plus(RECENT);
        }
    }

    /** An untracked client, which has no task, counts as unfenced. */
    public static boolean isUnfenced(Optional<String> task) {
        return task.filter(id -> id.startsWith(FENCED_PREFIX)).isEmpty();
    }

    public Report report(Duration now) {
        return new Report(leaderless, now.compareTo(unfencedUntil) < 0);
    }
}
