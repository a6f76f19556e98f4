package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.state.backup.VoterMemory;
import io.ringrift.agent.state.model.RoomCommands;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** Finds out how much memory the voters have for a restore. */
public interface VoterMemories {
    /** What this node has room for, in bytes. */
    long own();

    /**
     * Fails if a voter does not answer, or runs a version that does not say it.
     *
     * @param here stands for this node, if it votes
     */
    Future<List<VoterMemory>> askAll(VoterMemory here);

    /** Like {@link #askAll}, but leaves out the voters that do not say it. */
    Future<List<VoterMemory>> askThoseWhoAnswer(VoterMemory here);

    /** What each voter has for finished work; empty for one that does not say it. */
    Future<List<Optional<RoomCommands.Limit>>> askFinishedRooms(Optional<RoomCommands.Limit> here);
}
