package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.soak.PodsState;
import io.ringrift.operator.rollout.soak.SoakLedger.Checked;
import java.time.Instant;
import java.util.Optional;

/** Holds the roll-out while a cluster is scaled to zero or starts again. That time is neither healthy nor a failure. */
record Downtime(RolloutRequest spec, PodsState pods, Instant now) {

    boolean isOn() {
        return pods == PodsState.STOPPED || pods == PodsState.RESTARTING;
    }

    /** Pauses the soak, and gives the step that is under way its full time once the pods are back. */
    RolloutState hold(RolloutState state) {
        Optional<Checked> paused =
                state.healthySince().flatMap(start -> soakedUntil(state, start)).map(until -> new Checked(until, true));
        return state.withUnhealthySince(Optional.empty())
                .withLedger(state.ledger().withChecked(paused))
                .withMove(
                        state.move().map(move -> pods == PodsState.RESTARTING ? move.atStep(move.step(), now) : move));
    }

    /** Empty if the soak has passed. */
    private Optional<Instant> soakedUntil(RolloutState state, Instant start) {
        return state.ledger()
                .checked()
                .map(Checked::until)
                .filter(until -> !until.isBefore(start))
                .or(() -> Optional.of(now).filter(start.plus(spec.soak())::isAfter));
    }

    String describe(RolloutState state, Answers answers) {
        if (pods == PodsState.RESTARTING) {
            return "starting again at stage " + state.stage()
                    + answers.complaint().map(why -> ": " + why).orElse("");
        }
        return state.stage() == spec.targetStage()
                ? "scaled to zero at stage " + state.stage()
                : "scaled to zero; stage " + spec.targetStage() + " waits for pods";
    }
}
