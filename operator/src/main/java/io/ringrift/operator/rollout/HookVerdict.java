package io.ringrift.operator.rollout;

import java.util.Optional;

/**
 * What somebody outside the cluster, whom its resource names, says to its next step up.
 *
 * @param question which step that was, as {@link #question} names it
 * @param objection why it has to wait, for a sentence; empty: it may be taken
 */
public record HookVerdict(String question, Optional<String> objection) {
    /** Nobody was asked yet. */
    public static final HookVerdict UNASKED = new HookVerdict("", Optional.empty());

    /** Names the next step: what was said to one counts for no other, nor for the same one when it is tried again. */
    public static String question(RolloutState state) {
        return state.generation() + "."
                + state.move().map(RolloutState.Move::step).orElse(-1);
    }

    /** The gate that this is for the next step. */
    Gate gate(RolloutState state) {
        if (!question.equals(question(state))) {
            return Gate.wait(Gate.Name.CONSENT, "waiting for a response from spec.rollout.hooks.gate");
        }
        return objection.map(why -> Gate.wait(Gate.Name.CONSENT, why)).orElse(Gate.pass(Gate.Name.CONSENT));
    }
}
