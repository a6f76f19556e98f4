package io.ringrift.agent.gateway;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.state.forward.StateLogException;
import java.time.Duration;
import java.util.Optional;

/**
 * Spaces out connection attempts to a leader that could not be reached. Held requests are retried every few
 * milliseconds, and a failed connection for each would take CPU from the election. Not thread-safe.
 */
final class ConnectBackoff {
    static final Duration PAUSE = Duration.ofMillis(100);

    private Optional<Failure> last = Optional.empty();

    private record Failure(Address to, StateLogException why, Duration until) {}

    void failed(Address to, StateLogException why, Duration now) {
        last = Optional.of(new Failure(to, why, now.plus(PAUSE)));
    }

    /** Returns the last failure if it is too early to try this address again. */
    Optional<StateLogException> recentFailure(Address to, Duration now) {
        return last.filter(failure -> failure.to.equals(to) && now.compareTo(failure.until) < 0)
                .map(Failure::why);
    }
}
