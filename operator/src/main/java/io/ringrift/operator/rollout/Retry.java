package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.Decision.Kind;
import io.ringrift.operator.rollout.Decision.Transition;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.ringrift.operator.rollout.soak.PodsState;
import java.util.Optional;
import java.util.function.Consumer;

/** Orders the retry that an edit asks for. The edit may be the fix, so its pods come first, and then a new soak. Pure. */
record Retry(RolloutRequest spec, PodsState pods) {
    static final String WAITING =
            " is retried once all pods run the edited spec and are ready; to skip this wait, set the annotation ringrift.io/rollout to promote";

    /** Ends a failure or an abort. */
    RolloutState begin(RolloutState failed, Consumer<Transition> transitions) {
        RolloutState state = failed.withoutFailure().withAwaitsPods(pods == PodsState.OUTDATED);
        if (failed.failedSince().isPresent()) {
            return state;
        }
        transitions.accept(
                new Transition(Kind.PROGRESS, "AbortEnded", cause(state), state.stage(), spec.targetStage()));
        return mayWait(state) ? state.soakingFrom(Optional.empty()) : state;
    }

    /** Keeps the soak from starting until the pods are ready. */
    RolloutState follow(RolloutState state) {
        if (!state.awaitsPods() || !mayWait(state)) {
            return state.withAwaitsPods(false);
        }
        return state.withAwaitsPods(pods != PodsState.SETTLED).soakingFrom(Optional.empty());
    }

    private boolean mayWait(RolloutState state) {
        return spec.targetStage() > state.heading() && spec.directive() != Directive.PROMOTE;
    }

    private String cause(RolloutState state) {
        if (spec.directive() == Directive.PROMOTE) {
            return "promote ended the abort";
        }
        String edit = "an edit of the spec (generation " + spec.generation() + ") ended the abort";
        return mayWait(state)
                ? edit + ": stage " + (state.heading() + 1) + " is retried after the edit's pods and any soak;"
                        + " to prevent that, set spec.stage to " + state.heading() + " in the manifest"
                : edit;
    }
}
