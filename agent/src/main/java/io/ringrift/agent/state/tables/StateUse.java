package io.ringrift.agent.state.tables;

import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/**
 * How full the replicated state is, as applied on one node.
 *
 * @param bytes what takes room until somebody ends, acknowledges or deletes it; submissions are judged by this
 * @param limitBytes where that much is taken nothing new is
 * @param work how many pieces there are in each status, zeros included
 * @param unused nothing was ever written or restored
 * @param heapBytes the heap that all of it takes, estimated
 * @param restoringBytes the pieces of a restore that is under way
 */
public record StateUse(
        long bytes,
        long limitBytes,
        Map<Status, Long> work,
        boolean unused,
        long heapBytes,
        long restoringBytes,
        Finished finished) {
    /**
     * The finished work on the disk.
     *
     * @param ownRoom what this voter has for it; the smallest voter's sets the limit
     */
    public record Finished(long items, long bytes, long limitBytes, RoomCommands.Limit ownRoom) {}

    public StateUse {
        work = Collections.unmodifiableMap(new EnumMap<>(work));
    }
}
