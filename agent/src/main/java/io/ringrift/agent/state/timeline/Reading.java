package io.ringrift.agent.state.timeline;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The part of a work item that keeps its result safe until somebody has read it.
 *
 * @param untilReadMillis the hold that the item gets by default, also after a retry; 0 if it has an explicit one or none
 * @param awaitedUntilMillis until then somebody waits for this very item; 0 if nobody does
 * @param refusedBytes the size of a result that had no room; 0 if there was none
 * @param waitingSinceMillis since when that result waits at its worker; 0 if it does not
 */
@RecordBuilder
public record Reading(long untilReadMillis, long awaitedUntilMillis, long refusedBytes, long waitingSinceMillis)
        implements ReadingBuilder.With {
    public static final Reading NONE = new Reading(0, 0, 0, 0);

    public static Reading forUpTo(long millis) {
        return new Reading(millis, 0, 0, 0);
    }

    public boolean isByDefault() {
        return untilReadMillis > 0;
    }

    public boolean isAwaited() {
        return awaitedUntilMillis > 0;
    }

    public boolean waitsAtWorker() {
        return waitingSinceMillis > 0;
    }
}
