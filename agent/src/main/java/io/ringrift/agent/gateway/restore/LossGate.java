package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps an empty state from answering in place of a lost one. The configuration names the required group before any
 * loss, so the gate is closed from the new group's first moment, even while the operator is down.
 */
public record LossGate(Supplier<AgentView> view, StateLog log) {
    private static final String LOST = "The replicated state was lost with the disks of Raft group ";

    /** A leader's refusal reaches other agents as a kind and a sentence, and older ones could not read a new kind. */
    public static boolean isLoss(StateLogException refusal) {
        return refusal.getMessage().startsWith(LOST);
    }

    /** The code is one after which clients ask again, so that programs go on once the state is restored. */
    public static ApiException error(String problem) {
        return new ApiException(ErrorCode.NOT_READY, problem + " Nothing was applied.");
    }

    /** Says why the state on this node must not answer, with the ways out. */
    public Optional<String> problem() {
        try {
            return find();
        } catch (StateLogException noPeerHere) {
            return Optional.empty();
        }
    }

    /** Also refuses while it cannot tell, because the state is not readable here. */
    public Optional<StateLogException> refusal() {
        try {
            return find().map(RestoreGate::refusal);
        } catch (StateLogException noPeerHere) {
            return Optional.of(noPeerHere);
        }
    }

    private Optional<String> find() {
        AgentView seen = view.get();
        return seen.config()
                .raft()
                .known()
                .required()
                .filter(required ->
                        !seen.raft().peer().flatMap(AgentView.RaftPeer::group).equals(Optional.of(required)))
                .filter(_ -> log.readLocal(ReplicatedState::isUnused))
                .map(required -> LOST + required
                        + ". Restore a backup, or acknowledge the loss to continue with an empty state: the resource's"
                        + " condition DataLoss has the command.");
    }
}
