package io.ringrift.operator.work;

import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.PodFailure;
import java.util.List;
import java.util.Optional;

/** Words the Events for busy pods that somebody other than the operator takes away. Pure. */
public final class Interruptions {
    private Interruptions() {}

    /** The Event for work that has lost an attempt with its pod; empty if there was none. */
    public static Optional<Transition> charged(String pod, PodFailure failure, List<String> items) {
        String more = items.size() > 1 ? " and " + (items.size() - 1) + " more" : "";
        return items.stream()
                .findFirst()
                .map(item -> new Transition(
                        true,
                        "WorkFailed",
                        "An attempt of work item " + item + more + " has failed on " + pod + ". " + failure.reason()));
    }

    /** @param disruption the reason of the pod's condition DisruptionTarget */
    public static Transition event(String pod, Optional<String> node, Optional<String> disruption, HeldWork work) {
        boolean evicted = disruption.filter("EvictionByEvictionAPI"::equals).isPresent();
        String how = evicted
                ? "evicted"
                : "deleted" + disruption.map(reason -> " (" + reason + ")").orElse("");
        return new Transition(
                true,
                "WorkInterrupted",
                "Pod " + pod + node.map(name -> " on node " + name).orElse("") + " was " + how + " while it held "
                        + work.describe() + "."
                        + (evicted
                                ? " A drain waits only with spec.work.holdDrains, and at most for finishWithin."
                                : ""));
    }
}
