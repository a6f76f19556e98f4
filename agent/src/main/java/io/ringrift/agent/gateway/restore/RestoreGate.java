package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.RoomCommands;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps clients away from a new state until a backup is restored. The restore would undo their writes, and their reads
 * would miss what is about to come back. It has no memory: the state itself shows that a restore has happened.
 */
public final class RestoreGate {
    private static final String AWAITS_BACKUP =
            "The replicated state is new and waits until a backup is restored (spec.backup.restore,"
                    + " or RINGRIFT_RAFT_RESTORE_FIRST). The resource's condition BackedUp shows the progress.";

    private final Supplier<AgentView> view;
    private final StateLog log;
    private final LossGate loss;

    public RestoreGate(Supplier<AgentView> view, StateLog log) {
        this.view = view;
        this.log = log;
        this.loss = new LossGate(view, log);
    }

    /** Only the leader's answer is current. */
    public boolean isClosed() {
        return awaitsBackup() || loss.problem().isPresent();
    }

    private boolean awaitsBackup() {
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

    /** Why the leader does not take this command now. */
    public Optional<StateLogException> refusal(Command command) {
        if (passes(command)) {
            return Optional.empty();
        }
        return awaitsBackup() ? Optional.of(refusal(AWAITS_BACKUP)) : loss.refusal();
    }

    /** Agents and clients try again after this kind of failure. */
    static StateLogException refusal(String why) {
        return new StateLogException(StateLogException.Kind.OVERLOADED, why);
    }

    private static boolean passes(Command command) {
        return switch (command) {
            case Command.RestorePiece _, RoomCommands.RestoreFinished _, Command.LimitState _ -> true;
            // The operator must be able to replace pods meanwhile. A cordon leaves the state unused.
            case Command.GetNode _, Command.ListNodes _, Command.CordonNode _, Command.UncordonNode _ -> true;
            default -> false;
        };
    }
}
