package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.StateRequest.Once;
import java.util.Optional;
import java.util.OptionalLong;

/** The requests by which a restore goes through the log. */
public final class RestoreRequests {
    private static final String KEY_PREFIX = "restore-";

    private RestoreRequests() {}

    /** Tells the voters that an agent is reading a backup. It is a tick, which changes nothing. */
    public static StateRequest announcement(long id) {
        return withKey(KEY_PREFIX + id, new Command.Tick());
    }

    public static StateRequest piece(long id, int number, Command piece) {
        return withKey(KEY_PREFIX + id + "-" + number, piece);
    }

    public static StateRequest finishedPiece(RoomCommands.RestoreFinished piece) {
        return withKey(KEY_PREFIX + piece.id() + "-finished-" + piece.piece(), piece);
    }

    /** Whether it is an announcement or a piece. */
    public static boolean isStep(StateRequest request) {
        return request.command() instanceof Command.RestorePiece
                || request.command() instanceof RoomCommands.RestoreFinished
                || (request.command() instanceof Command.Tick
                        && request.once().orElse(null) instanceof Once.Key key
                        && key.key().startsWith(KEY_PREFIX));
    }

    private static StateRequest withKey(String key, Command command) {
        return new StateRequest(Optional.of(new Once.Key(key, false)), OptionalLong.empty(), command);
    }
}
