package io.ringrift.agent.ratis;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a voter with a damaged file of finished work asks for a new copy of the state. It serves the rest until
 * the other voters can do without it. On the Raft thread only.
 */
final class DamageWatch {
    /** If the new copy is damaged too, so is its source, and copying it again and again would only cause elections. */
    private static final Duration BETWEEN_COPIES = Duration.ofHours(1);

    private Optional<Duration> copiedAt = Optional.empty();
    private boolean seen;

    /** @param running null if no peer runs; one that has stopped for the damage still counts */
    boolean wantsCopy(Peer running, Duration now) {
        seen |= running != null && running.isDamaged();
        return seen
                && copiedAt.map(then -> now.minus(then).compareTo(BETWEEN_COPIES) >= 0)
                        .orElse(true);
    }

    /** The disk was emptied. */
    void replaced(Duration now) {
        if (seen) {
            copiedAt = Optional.of(now);
        }
        seen = false;
    }
}
