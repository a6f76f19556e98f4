package io.ringrift.operator.work.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.Cache;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.observation.PodFailure;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.suspension.SuspendedQueue;
import io.ringrift.operator.work.Interruptions;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells of members' pods that somebody other than the operator ends while they hold work. It listens to the pods'
 * informer, because the StatefulSet may have replaced such a pod before the next reconciliation. Thread-safe.
 */
public final class MemberEndings {
    private static final System.Logger LOG = System.getLogger(MemberEndings.class.getName());

    /** The evicted pod may have been the leader. */
    private static final int REPORT_TRIES = 10;

    private static final long RETRY_SECONDS = 3;

    private final Cache<RingRiftCluster> clusters;
    private final QueueWatcher queues;
    private final AgentSync agents;
    private final EventRecorder events;
    private final InstantSource clock;

    public MemberEndings(
            Cache<RingRiftCluster> clusters,
            QueueWatcher queues,
            AgentSync agents,
            EventRecorder events,
            InstantSource clock) {
        this.clusters = clusters;
        this.queues = queues;
        this.agents = agents;
        this.events = events;
        this.clock = clock;
    }

    /** Takes one update of a pod of any cluster. It does not block. */
    public void changed(Pod before, Pod now) {
        boolean deleted = now.isMarkedForDeletion() && !before.isMarkedForDeletion();
        Optional<PodFailure> eviction = PodFailure.ofEviction(now)
                .filter(any -> PodFailure.ofEviction(before).isEmpty());
        if (!agents.holdsLease() || (!deleted && eviction.isEmpty())) {
            return;
        }
        Labels.cluster(now.getMetadata())
                .flatMap(name ->
                        clusters.get(new ResourceID(name, now.getMetadata().getNamespace())))
                .ifPresent(cluster -> {
                    if (eviction.isPresent()) {
                        // The next pod has the same name, and its work must not be charged.
                        PodFailure failure = eviction.get();
                        Optional<Instant> until = failure.until().or(() -> Optional.of(clock.instant()));
                        report(
                                cluster,
                                now.getMetadata().getName(),
                                new PodFailure(failure.reason(), failure.since(), until),
                                REPORT_TRIES);
                    } else if (PodFailure.ofEviction(now).isEmpty() && !isRolledOrScaledIn(cluster, now)) {
                        interrupted(cluster, now);
                    }
                });
    }

    private void interrupted(RingRiftCluster cluster, Pod pod) {
        PodObservation seen = PodObservation.of(pod);
        // The kubelet hears of the deletion at the same moment, so the last reading is from before the SIGTERM.
        SuspendedQueue.orElse(cluster.knownStatus(), Map.of(), () -> queues.latest(ResourceID.fromResource(cluster)))
                .heldBy(seen.name())
                .ifPresent(work -> events.publish(
                        cluster, Interruptions.event(seen.name(), seen.node(), PodFailure.disruption(pod), work)));
    }

    /** Rolls and scale-ins publish their own Event. */
    private static boolean isRolledOrScaledIn(RingRiftCluster cluster, Pod pod) {
        return Stream.ofNullable(cluster.knownStatus().work())
                .flatMap(work -> work.draining().stream())
                .anyMatch(known -> pod.getMetadata().getUid().equals(known.uid())
                        && !DrainingPod.NODE_DRAIN.equals(known.reason()));
    }

    private void report(RingRiftCluster cluster, String member, PodFailure failure, int triesLeft) {
        var _ = agents.atQueue(
                        ResourceID.fromResource(cluster), clock.instant(), queue -> queue.report(member, failure))
                .whenComplete((items, refusal) -> {
                    if (refusal == null) {
                        Interruptions.charged(member, failure, items)
                                .ifPresent(event -> events.publish(cluster, event));
                    } else if (triesLeft > 1) {
                        queues.later(() -> report(cluster, member, failure, triesLeft - 1), RETRY_SECONDS);
                    } else {
                        LOG.log(
                                Level.WARNING,
                                "{0}/{1} was evicted, and the work queue could not be notified: {2}",
                                cluster.getMetadata().getNamespace(),
                                member,
                                refusal.getMessage());
                    }
                });
    }
}
