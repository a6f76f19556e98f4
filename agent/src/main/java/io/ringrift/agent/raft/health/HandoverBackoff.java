package io.ringrift.agent.raft.health;

import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps leadership from circling, as it would if leading caused the fault. A voter that has given it up is no successor
 * for a minute, and for twice as long each further time. Not thread-safe.
 */
final class HandoverBackoff {
    private static final Duration FIRST = Duration.ofMinutes(1);
    private static final Duration LONGEST = Duration.ofHours(1);

    /** A handover holds up writes, so one that keeps failing is tried only for this long in each minute. */
    private static final Duration TRYING = Duration.ofSeconds(10);

    private static final Duration RECOVERED = Duration.ofSeconds(15);

    private final Streak healthy = new Streak();
    private Optional<Duration> wantedSince = Optional.empty();
    private Duration length = Duration.ZERO;
    private Duration until = Duration.ZERO;
    private boolean overruled;

    boolean backsOff(Duration now) {
        return now.compareTo(until) < 0;
    }

    /** Whoever hands leadership back has a stronger reason, such as the only workload that runs. */
    void askedToLead(Duration now) {
        overruled = backsOff(now);
        healthy.end();
    }

    /** Whether to hand over now. */
    boolean allows(boolean leads, boolean faulty, boolean wanted, Duration now) {
        if (!leads && wantedSince.isPresent()) {
            boolean repeated = length.isPositive() && now.minus(until).compareTo(LONGEST) < 0;
            length = repeated ? Durations.min(length.multipliedBy(2), LONGEST) : FIRST;
            until = now.plus(length);
        }
        healthy.look(!faulty, now);
        overruled &= !healthy.hasLasted(RECOVERED, now);
        if (!leads || !faulty || overruled) {
            wantedSince = Optional.empty();
        } else if (wanted && wantedSince.isEmpty()) {
            wantedSince = Optional.of(now);
        }
        return wanted
                && wantedSince
                        .filter(since -> now.minus(since).toSecondsPart() < TRYING.toSeconds())
                        .isPresent();
    }
}
