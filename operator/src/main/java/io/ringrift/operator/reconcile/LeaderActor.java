package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.leader.LeaderView;
import io.ringrift.operator.leader.io.LeaderMover;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.io.LeaderDrainer;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Keeps leadership off a pod that is being deleted or whose workload is down, and the leader's Service on the pod that leads. */
final class LeaderActor {
    private final ClusterObserver observer;
    private final LeaderDrainer drainer;
    private final LeaderMover mover;
    private final PodPatcher patcher;
    private final EventRecorder events;

    LeaderActor(
            ClusterObserver observer,
            LeaderDrainer drainer,
            LeaderMover mover,
            PodPatcher patcher,
            EventRecorder events) {
        this.observer = observer;
        this.drainer = drainer;
        this.mover = mover;
        this.patcher = patcher;
        this.events = events;
    }

    void drainIfLeaving(RingRiftCluster cluster, ClusterObservation seen) {
        drainer.drain(
                        ResourceID.fromResource(cluster),
                        seen,
                        cluster.getSpec().ports().http())
                .ifPresent(news -> events.publish(cluster, news));
    }

    /** Applies {@code spec.consensus.leaderNeeds}, and returns when to do so again. */
    Optional<Duration> followWorkload(Observation observed, Plan plan) {
        Set<String> goingSoon = new HashSet<>(plan.pods().outdatedMembers());
        Optional.ofNullable(plan.status().work()).stream()
                .flatMap(work -> work.draining().stream())
                .map(DrainingPod::pod)
                .forEach(goingSoon::add);
        var view = new LeaderView(
                observed.model().spec().consensus().knownLeaderNeeds(),
                observed.seen(),
                plan.status().knownDrills().running().isPresent(),
                goingSoon,
                observed.now());
        return mover.step(observed.id(), view, news -> events.publish(observed.cluster(), news));
    }

    /** Moves the leader's label as a side task of a run that ends early. */
    void moveLabel(Observation observed, Context<RingRiftCluster> context) {
        // An operator that has just started knows of no leader, which is no reason to take the label away.
        if (!observed.complete()) {
            return;
        }
        try {
            patcher.patch(
                    observed.model().namespace(),
                    PodPatch.labels(observer.members(observed.model(), context), observed.leaderless()));
        } catch (KubernetesClientException unwell) {
            // The caller has a failure of its own to report, and runs again soon.
        }
    }
}
