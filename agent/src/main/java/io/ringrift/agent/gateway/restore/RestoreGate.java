package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import java.util.function.Supplier;

/**
 * Keeps clients away from a new state until a backup is restored. The restore would undo their writes, and their reads
 * would miss what is about to come back. It has no memory: the state itself shows that a restore has happened.
 */
public final class RestoreGate {
    private final Supplier<AgentView> view;
    private final StateLog log;

    public RestoreGate(Supplier<AgentView> view, StateLog log) {
        this.view = view;
        this.log = log;
    }

    /** Only the leader's answer is current. */
    public boolean isClosed() {
        AgentView seen = view.get();
        // The view spares most requests the state's lock.
        if (!seen.config().raft().restoreFirst()
                || seen.raft().peer().filter(AgentView.RaftPeer::holdsState).isPresent()) {
            return false;
        }
        try {
            return log.readLocal(ReplicatedState::isUnused);
        } catch (StateLogException noPeerHere) {
            return true;
        }
    }

    public boolean blocks(Command command) {
        return isClosed() && !passes(command);
    }

    /** Agents and clients of every version know this kind, and try again. */
    public static StateLogException refusal() {
        return new StateLogException(
                StateLogException.Kind.OVERLOADED,
                "The replicated state is new and waits until a backup is restored (spec.backup.restore,"
                        + " or RINGRIFT_RAFT_RESTORE_FIRST). The resource's condition BackedUp shows the progress.");
    }

    private static boolean passes(Command command) {
        return switch (command) {
            case Command.RestorePiece _, Command.LimitState _, QueueCommands.Upgrade _ -> true;
            // A pool must not take the missing work for an empty queue.
            case Command.CountTypes _, Command.QueueQuery _ -> false;
            // The operator must be able to replace pods meanwhile, and asks what they hold.
            case Command.Overview _ -> true;
            default -> false;
        };
    }
}
