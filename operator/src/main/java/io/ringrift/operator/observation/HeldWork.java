package io.ringrift.operator.observation;

import java.time.Duration;
import java.time.Instant;

/**
 * The work items that one node has claimed or is running.
 *
 * @param count at least one
 * @param oldest the id of the item that it has held longest
 * @param since when that item was claimed or started
 */
public record HeldWork(int count, String oldest, Instant since) {
    /** Work that is held for this long is worth protecting from a node autoscaler. */
    private static final Duration LASTING = Duration.ofSeconds(10);

    public boolean isLasting(Instant now) {
        return hasRunFor(LASTING, now);
    }

    public boolean hasRunFor(Duration time, Instant now) {
        return !since.plus(time).isAfter(now);
    }

    /** Names the work for a message, such as {@code work item j and 2 more}. */
    public String describe() {
        return "work item " + oldest + (count > 1 ? " and " + (count - 1) + " more" : "");
    }
}
