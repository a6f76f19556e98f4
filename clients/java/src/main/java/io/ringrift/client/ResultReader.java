package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the reader of one item owes the cluster, which holds results until they are read. */
final class ResultReader {
    static final Map<String, String> HOLD_UNTIL_READ = Map.of("Ringrift-Hold", "until-read");

    private final Api api;
    private int timesWithoutRoom;

    ResultReader(Api api) {
        this.api = api;
    }

    /** Ends the item's default hold if it has ended, and returns it. */
    WorkItem read(WorkItem item) {
        if (item.isOver() && isHeldUntilRead(item)) {
            tell("acknowledge", item);
        }
        return item;
    }

    /** Asks for room for an unfinished item that has none, and says why it waits if that does not help. */
    void awaits(WorkItem item) {
        if (item.pendingReason().equals(Optional.of("uncollected")) && ++timesWithoutRoom == 2) {
            Log.write(Level.WARNING, item.label() + ": " + item.pendingMessage().orElse("") + ".");
        }
        // The request expires, and the result needs the room when its job ends.
        if (timesWithoutRoom > 0 && isHeldUntilRead(item)) {
            tell("await", item);
        }
    }

    /** A read succeeds also if its token may change nothing, or the leader has just gone. A hold ends by itself. */
    private void tell(String action, WorkItem item) {
        try {
            api.repeat("/work-bulk/" + action, Map.of("work_ids", List.of(item.id())), Duration.ZERO);
        } catch (RingRiftException failed) {
            Log.write(Level.DEBUG, item.label() + ": could not " + action + " it: " + failed.getMessage());
        }
    }

    private static boolean isHeldUntilRead(WorkItem item) {
        return item.json().path("held_until_read").asBoolean();
    }
}
