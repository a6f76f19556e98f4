package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.rollout.RolloutState.Direction;
import io.ringrift.operator.rollout.RolloutState.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Shortens the way back to a stage that the cluster has left recently. All gates apply, but there is no soak and no
 * canary, and each step is verified as briefly as a new cluster is.
 */
final class QuickReturn {
    private final RolloutRequest spec;
    private final Instant now;

    QuickReturn(RolloutRequest spec, Instant now) {
        this.spec = spec;
        this.now = now;
    }

    /** How long the current stage must be healthy before the next one. */
    Duration soak(RolloutState state) {
        return covers(state, state.stage() + 1) ? Duration.ZERO : spec.soak();
    }

    /** How long all gates must hold after a step of this move. */
    Duration verify(RolloutState state, Move move) {
        return isReturn(state, move) ? spec.briefVerify() : spec.verify();
    }

    /**
     * The queries that apply on the way to that stage. No window delays a return. Nor does {@code failIf} delay the
     * return of the queue, because it may fire for the very reason that the queue is off.
     */
    QueryResults queries(RolloutState state, int stage, QueryResults all) {
        int queue = Modes.FIRST_RAFT_STAGE;
        if (stage <= queue && spec.targetStage() >= queue && covers(state, queue)) {
            return QueryResults.NONE;
        }
        return covers(state, stage) ? new QueryResults(all.failIf(), QueryResults.Result.UNSET) : all;
    }

    /** Begins the move. A move down remembers the stage that it leaves, and a return skips the canary. */
    RolloutState begin(RolloutState state, Move move) {
        // A new cluster was entitled to its first stage without a soak, so a failed start does not cost it one.
        int earned = state.isStarting() ? state.heading() : state.stage();
        Map<Integer, Instant> former = new HashMap<>(state.formerStages());
        if (move.to() < earned) {
            former.put(earned, now);
        }
        boolean skipsCanary = isReturn(state, move) && move.to() < Modes.FIRST_RAFT_STAGE;
        return state.withFormerStages(former)
                .withMove(Optional.of(skipsCanary ? move.withStep(spec.steps().size()) : move));
    }

    private boolean isReturn(RolloutState state, Move move) {
        return move.direction() == Direction.UP && move.to() > move.from() && covers(state, move.to());
    }

    /** A drill comes back even if {@code returnWithin} is zero. */
    private boolean covers(RolloutState state, int stage) {
        return state.formerStages().entrySet().stream()
                .filter(former -> former.getKey() >= stage)
                .anyMatch(former -> spec.drill() || isRecent(former.getValue()));
    }

    private boolean isRecent(Instant left) {
        return spec.returnWithin().isPositive() && now.isBefore(left.plus(spec.returnWithin()));
    }
}
