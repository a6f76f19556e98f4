package io.ringrift.agent.raft;

import java.time.Duration;
import java.util.Optional;

/** How long something has held without a break. Pure; not thread-safe. */
public final class Streak {
    private Optional<Duration> since = Optional.empty();

    /** Takes whether it holds now. */
    public void look(boolean holds, Duration now) {
        since = holds ? since.or(() -> Optional.of(now)) : Optional.empty();
    }

    /** Whether it holds, and has for at least this long. */
    public boolean hasLasted(Duration time, Duration now) {
        return since.filter(begun -> now.minus(begun).compareTo(time) >= 0).isPresent();
    }

    /** Whether it held at the last look. */
    public boolean holds() {
        return since.isPresent();
    }

    /** It holds no longer. */
    public void end() {
        since = Optional.empty();
    }
}
