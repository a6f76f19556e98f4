package io.ringrift.operator.suspension;

import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.SuspensionStatus.BusyPod;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tells rolls, drains and pools which pods are busy while nobody can read the queue. */
public final class SuspendedQueue {
    /** The agents stop a moment after the decision, and the API server's clock may be ahead of the operator's. */
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(5);

    private SuspendedQueue() {}

    /**
     * Returns the queue as the cluster's status records it, or else as the agents tell it.
     *
     * @param created when each of the caller's pods was created, by name
     */
    public static QueueObservation orElse(
            RingRiftClusterStatus status, Map<String, Instant> created, Supplier<QueueObservation> asked) {
        SuspensionStatus suspension = status.suspension();
        if (suspension == null) {
            QueueObservation live = asked.get();
            return live instanceof QueueObservation.Off && status.hasUsedQueue()
                    ? new QueueObservation.Unreadable("it is being switched off or on")
                    : live;
        }
        Cause cause = Cause.of(suspension);
        if (cause == Cause.RESUMING) {
            return new QueueObservation.Unreadable("Raft has no leader yet");
        }
        Map<String, HeldWork> held = suspension.busy().stream()
                .collect(Collectors.toMap(BusyPod::pod, SuspendedQueue::work, (first, second) -> first));
        Set<String> unknown = created.entrySet().stream()
                .filter(pod -> !held.containsKey(pod.getKey()) && isUnknown(suspension, pod.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return new QueueObservation.Suspended(held, unknown, cause.explanation());
    }

    static boolean mayBeBusy(SuspensionStatus suspension, String pod, Instant created) {
        return isUnknown(suspension, created)
                || suspension.busy().stream().anyMatch(busy -> busy.pod().equals(pod));
    }

    private static boolean isUnknown(SuspensionStatus suspension, Instant created) {
        return !Boolean.TRUE.equals(suspension.busyKnown())
                && created.isBefore(Instant.parse(suspension.since()).plus(STOPS_WITHIN));
    }

    private static HeldWork work(BusyPod busy) {
        return new HeldWork(busy.held(), busy.work(), Instant.parse(busy.since()));
    }
}
