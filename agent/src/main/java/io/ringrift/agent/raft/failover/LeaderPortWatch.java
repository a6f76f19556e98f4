package io.ringrift.agent.raft.failover;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides from the fate of idle connections to the leader's port if its process is dead. That is so if a port that
 * worked refuses a connection. A proxy accepts every connection and closes it if its target refuses, so two in a row
 * that end at once count as a refusal. Not thread-safe.
 */
public final class LeaderPortWatch {
    /** A proxy learns of a refusal within a round trip. It waits much longer for a silent host. */
    static final Duration AT_ONCE = Duration.ofMillis(400);

    static final Duration PAUSE = Duration.ofMillis(200);

    /** One connection may have reached a listener that was just closing. */
    private static final int SHORT_IN_A_ROW = 2;

    private boolean accepted;
    private boolean lasted;
    private int shortInARow;

    /** A connection was accepted and has ended. Returns the pause before the next, or empty if the leader is dead. */
    public Optional<Duration> ended(Duration after) {
        accepted = true;
        if (after.compareTo(AT_ONCE) >= 0) {
            lasted = true;
            shortInARow = 0;
            return Optional.of(Duration.ZERO);
        }
        shortInARow = Math.min(shortInARow + 1, SHORT_IN_A_ROW);
        if (shortInARow < SHORT_IN_A_ROW) {
            return Optional.of(Duration.ZERO);
        }
        // If no connection ever lasted, the proxy may simply not allow it.
        return lasted ? Optional.empty() : Optional.of(PAUSE);
    }

    /** The port refused a connection. Returns the pause before the next, or empty if the leader is dead. */
    public Optional<Duration> refused() {
        return accepted ? Optional.empty() : Optional.of(PAUSE);
    }

    /** No connection could be made for another reason. Returns the pause before the next. */
    public Duration unreachable() {
        return PAUSE;
    }
}
