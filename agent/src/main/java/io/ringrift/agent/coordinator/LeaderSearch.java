package io.ringrift.agent.coordinator;

import java.time.Duration;
import java.util.Optional;

/**
 * Whether a new agent is still looking for a leader that its cluster seems to have. It could serve no request on the state meanwhile, and on a busy node
 * that takes many seconds, so it is not ready. Pure; not thread-safe.
 */
final class LeaderSearch {
    /** An agent that is cut off from the leader must not keep its workload unready for ever. */
    static final Duration LONGEST = Duration.ofSeconds(45);

    private Optional<Duration> deadline = Optional.empty();
    private boolean likely;
    private boolean over;

    /** Takes whether peers suggest that Raft has a leader. */
    void look(boolean leaderIsLikely, Duration now) {
        likely = leaderIsLikely;
        if (likely && deadline.isEmpty()) {
            deadline = Optional.of(now.plus(LONGEST));
        }
        over |= deadline.filter(end -> now.compareTo(end) >= 0).isPresent();
    }

    /** Ends it for good: neither a later election nor a change of stage starts another. */
    void end() {
        over = true;
    }

    boolean isOver() {
        return over;
    }

    boolean isUnderWay() {
        return likely && !over;
    }

    /** When {@link #look} is wanted next. */
    Optional<Duration> nextDeadline() {
        return over ? Optional.empty() : deadline;
    }
}
