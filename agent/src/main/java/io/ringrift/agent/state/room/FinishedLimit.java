package io.ringrift.agent.state.room;

import io.ringrift.agent.state.model.RoomCommands;
import java.util.List;
import java.util.Optional;

/** Decides the limit of finished work: what the voter with the least room has. */
public final class FinishedLimit {
    /** A volume's free space changes all the time, and a change of less than this part is worth no entry. */
    private static final int TOLERANCE = 32;

    private FinishedLimit() {}

    /**
     * The limit to be agreed on; empty if it stays.
     *
     * @param rooms one for each voter; empty for one that is away. Then the limit does not rise.
     */
    public static Optional<RoomCommands.Limit> next(
            RoomCommands.Limit present, List<Optional<RoomCommands.Limit>> rooms) {
        Optional<RoomCommands.Limit> ofAbsent =
                Optional.of(present).filter(limit -> !limit.equals(RoomCommands.Limit.UNKNOWN));
        return rooms.stream()
                .flatMap(room -> room.or(() -> ofAbsent).stream())
                .reduce(RoomCommands.Limit::min)
                .filter(least -> least.indexBytes() != present.indexBytes()
                        || least.records() != present.records()
                        || Math.abs(least.bytes() - present.bytes()) > present.bytes() / TOLERANCE);
    }
}
