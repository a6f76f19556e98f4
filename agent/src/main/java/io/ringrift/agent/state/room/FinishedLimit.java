package io.ringrift.agent.state.room;

import io.ringrift.agent.state.model.RoomCommands;
import java.util.List;
import java.util.Optional;

/**
 * Decides the limit of finished work: what the voter with the least room has. Other programs may fill that voter's
 * volume for a while, so the limit never falls below what is stored.
 */
public final class FinishedLimit {
    /** A volume's free space changes all the time, and a change of less than this part is worth no entry. */
    private static final int TOLERANCE = 32;

    /** The limit stays this part above what is stored, so that the next results push out none before it rises again. */
    private static final int HEADROOM = 16;

    private FinishedLimit() {}

    /**
     * The limit to be agreed on; empty if it stays.
     *
     * @param storedBytes what finished work takes now
     * @param rooms one for each voter; empty for one that is away. Then the limit does not rise.
     */
    public static Optional<RoomCommands.Limit> next(
            RoomCommands.Limit present, long storedBytes, List<Optional<RoomCommands.Limit>> rooms) {
        Optional<RoomCommands.Limit> agreed =
                Optional.of(present).filter(limit -> !limit.equals(RoomCommands.Limit.UNKNOWN));
        long floor = agreed.map(limit -> Math.min(limit.bytes(), storedBytes + storedBytes / HEADROOM))
                .orElse(storedBytes);
        return rooms.stream()
                .flatMap(room -> room.or(() -> agreed).stream())
                .reduce(RoomCommands.Limit::min)
                .map(least ->
                        new RoomCommands.Limit(Math.max(least.bytes(), floor), least.indexBytes(), least.records()))
                .filter(next -> next.indexBytes() != present.indexBytes()
                        || next.records() != present.records()
                        || Math.abs(next.bytes() - present.bytes()) > present.bytes() / TOLERANCE);
    }
}
