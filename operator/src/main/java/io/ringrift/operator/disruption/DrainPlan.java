package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.WorkGate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Which pods are drained, and what follows from that.
 *
 * @param status what to record; its draining pods are the ones to cordon. Empty if the cluster has no queue
 * @param gate tells the roll which pod may go
 * @param scaleIn what a scale-in waits for, as the end of a sentence
 * @param events about the work of pods that the scale-in now lets go, or that a node drain begins to wait for
 * @param vacate the members that may leave their unschedulable node now
 * @param watch whether anything depends on the queue, so that it has to be polled
 * @param recheck when to plan again if nothing changes before
 */
public record DrainPlan(
        Optional<WorkStatus> status,
        WorkGate gate,
        Optional<String> scaleIn,
        List<Transition> events,
        List<RollPod> vacate,
        boolean watch,
        Optional<Duration> recheck) {

    /** The plan of a cluster that has no queue, or whose pods are not the operator's to replace. */
    public static final DrainPlan NONE = new DrainPlan(
            Optional.empty(), WorkGate.OPEN, Optional.empty(), List.of(), List.of(), false, Optional.empty());

    DrainPlan withVacate(List<RollPod> pods) {
        return new DrainPlan(status, gate, scaleIn, events, pods, watch, recheck);
    }

    /** The uid of each pod to cordon, by its name. */
    public Map<String, String> cordons() {
        return status.stream()
                .flatMap(known -> known.draining().stream())
                .collect(Collectors.toUnmodifiableMap(DrainingPod::pod, DrainingPod::uid));
    }
}
