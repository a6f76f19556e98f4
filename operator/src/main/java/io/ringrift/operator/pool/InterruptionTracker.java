package io.ringrift.operator.pool;

import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.work.Interruptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Notices the pods of one pool that somebody else takes away while they hold work. A worker may give its work back
 * before the queue is read again, so the reading before counts. Pure, and not thread-safe.
 */
public final class InterruptionTracker {
    private final Map<String, HeldWork> held = new HashMap<>();

    /**
     * Returns the Events that are due.
     *
     * @param removed what the operator has removed in this pass, and reports itself
     */
    public List<Transition> next(List<PoolPod> pods, QueueObservation queue, List<ScalePlan.Removal> removed) {
        List<Transition> events = pods.stream()
                .filter(pod -> pod.isLeaving() && !pod.lost() && held.containsKey(pod.name()))
                .map(pod -> Interruptions.event(
                        pod.name(), pod.details().node(), pod.details().disruption(), held.get(pod.name())))
                .toList();
        Set<String> staying =
                pods.stream().filter(PoolPod::counts).map(PoolPod::name).collect(Collectors.toCollection(HashSet::new));
        removed.forEach(removal -> staying.remove(removal.pod()));
        if (staying.stream().allMatch(queue::knows)) {
            held.clear();
            held.putAll(queue.held());
        }
        held.keySet().retainAll(staying);
        return events;
    }
}
