package io.ringrift.agent.state;

import io.ringrift.agent.state.dedup.Deduplicator;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.tables.Tables;
import java.time.Duration;

/**
 * Takes the state back to what the previous release reads, and keeps leaders from upgrading it again while the agents
 * are replaced. That pause is in no snapshot: it only affects which kind of entry a leader chooses.
 */
final class Downgrade {
    static final int KIND = EntryKinds.CORDONS;

    private static final long PAUSE_MILLIS = Duration.ofHours(1).toMillis();

    private boolean requested;
    private long pausedUntilMillis;

    /** It takes effect at the end of the entry, because the entry's other requests may need the newer rules. */
    Answer request() {
        requested = true;
        return new Answer.Done();
    }

    /** Returns whether the entry that has just been applied asked for a downgrade. */
    boolean finish(Tables tables, Deduplicator deduplicator, long now) {
        if (!requested) {
            return false;
        }
        requested = false;
        pausedUntilMillis = now + PAUSE_MILLIS;
        tables.work.retention.downgrade();
        deduplicator.reduceTo(KIND);
        return true;
    }

    boolean isRecent(long now) {
        return now < pausedUntilMillis;
    }
}
