package io.ringrift.agent.ratis;

import io.ringrift.agent.state.Housekeeping;
import io.ringrift.agent.state.model.EntryKinds;
import java.time.Duration;
import java.util.Optional;

/** Decides whether a new leader begins its epoch with {@link EntryKinds#RESUME}. Thread-safe; times are monotonic. */
final class SuspensionTracker {
    /** A leader would have written two entries meanwhile. This covers an agent that started after the suspension. */
    private static final Duration LONG_GAP = Housekeeping.IDLE.multipliedBy(2);

    /** Voters are switched on at slightly different times, and each has to say which entry kinds it reads. */
    private static final Duration WAIT_FOR_VOTERS = Duration.ofSeconds(3);

    private boolean off;
    private Optional<Duration> offUntil = Optional.empty();
    private long waitingTerm = -1;
    private Duration waitingSince = Duration.ZERO;

    enum Decision {
        BEGIN,
        RESUME,
        WAIT
    }

    /** Records whether this agent's configuration switches the queue off. */
    synchronized void configured(boolean queueOff, Duration now) {
        if (off && !queueOff) {
            offUntil = Optional.of(now);
        }
        off = queueOff;
    }

    /**
     * @param gap the age of the last entry with requests
     * @param newestKind the highest kind of entry that every voter is known to read
     */
    synchronized Decision decide(long term, Duration gap, int newestKind, Duration now) {
        boolean wasOff =
                off || offUntil.filter(end -> now.minus(end).compareTo(gap) < 0).isPresent();
        if (!wasOff && gap.compareTo(LONG_GAP) < 0) {
            return Decision.BEGIN;
        }
        if (newestKind >= EntryKinds.RESUME) {
            return Decision.RESUME;
        }
        if (term != waitingTerm) {
            waitingTerm = term;
            waitingSince = now;
        }
        return now.minus(waitingSince).compareTo(WAIT_FOR_VOTERS) < 0 ? Decision.WAIT : Decision.BEGIN;
    }
}
