package io.ringrift.operator.work.io;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.suspension.SuspendedQueue;
import io.ringrift.operator.work.DrainPlan;
import io.ringrift.operator.work.DrainPlanner;
import io.ringrift.operator.work.DrainView;
import io.ringrift.operator.work.HoldPlanner;
import io.ringrift.operator.work.WorkProtection;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Carries out what {@link DrainPlanner}, {@link HoldPlanner} and {@link WorkProtection} decide. Thread-safe. */
public final class WorkGuard {
    /** Each patch is a request of some milliseconds; the rest follow with the next reconciliation. */
    private static final int MOST_PATCHES_AT_ONCE = 50;

    /** A patch is dropped if its pod has changed meanwhile, and no event tells of that. */
    private static final Duration CHECK_PATCHES = Duration.ofSeconds(2);

    private final QueueWatcher queues;
    private final Supplier<NodeView> nodes;
    private final PodPatcher patcher;
    private final InstantSource clock;

    public WorkGuard(QueueWatcher queues, Supplier<NodeView> nodes, PodPatcher patcher, InstantSource clock) {
        this.queues = queues;
        this.nodes = nodes;
        this.patcher = patcher;
        this.clock = clock;
    }

    /**
     * Cordons the pods that are about to go, and releases all others.
     *
     * @param recorded the cluster's status
     * @param pods all that carry the cluster's label
     * @param stalled the roll has been unable to evict a pod for minutes, for other reasons than work
     */
    public DrainPlan drain(
            ClusterModel model, RingRiftClusterStatus recorded, RollView roll, List<Pod> pods, boolean stalled) {
        DrainPlan plan = model.spec().workloadRef() == null
                ? DrainPlanner.plan(view(model, recorded, roll, pods, stalled))
                : DrainPlan.NONE;
        follow(model, recorded, roll.raft(), plan);
        return plan;
    }

    /** Returns the members that the disruption budget has to keep for their work; empty while that is not known. */
    public Optional<DrainHold> hold(ClusterModel model, RingRiftClusterStatus recorded, RollView roll, List<Pod> pods) {
        if (!model.spec().knownWork().holdsDrains()) {
            return Optional.of(
                    roll.kept().names().isEmpty()
                            ? DrainHold.NONE
                            : HoldPlanner.copiesOnly(view(model, recorded, roll, pods, false)));
        }
        NodeView seen = nodes.get();
        Set<String> mayHold = pods.stream()
                .map(PodObservation::of)
                .filter(pod -> seen.mayHold(pod.node(), pod.created()))
                .map(PodObservation::name)
                .collect(Collectors.toSet());
        return HoldPlanner.plan(view(model, recorded, roll, pods, false), mayHold::contains);
    }

    /** Says why {@code holdDrains} has no effect, if so. */
    public Optional<String> problem(ClusterModel model) {
        return model.spec().knownWork().holdsDrains() && nodes.get().access() == NodeView.Access.FORBIDDEN
                ? Optional.of(NodeView.NO_PERMISSION)
                : Optional.empty();
    }

    private DrainView view(
            ClusterModel model, RingRiftClusterStatus status, RollView roll, List<Pod> pods, boolean stalled) {
        WorkStatus recorded = Objects.requireNonNullElse(status.work(), new WorkStatus(null, null));
        return new DrainView(
                roll,
                model.spec().replicas(),
                pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet()),
                model.spec().knownWork().patience(),
                SuspendedQueue.orElse(status, created(pods), () -> queues.latest(id(model))),
                recorded,
                stalled,
                model.spec().knownWork().holdsDrains() ? toVacate(pods, recorded) : Map.of(),
                clock.instant());
    }

    private static Map<String, Instant> created(List<Pod> pods) {
        return pods.stream()
                .map(Pod::getMetadata)
                .collect(Collectors.toMap(ObjectMeta::getName, pod -> Instant.parse(pod.getCreationTimestamp())));
    }

    private Map<String, NodeState> toVacate(List<Pod> pods, WorkStatus recorded) {
        NodeView seen = nodes.get();
        Set<String> begun = recorded.draining().stream()
                .filter(pod -> DrainingPod.NODE_DRAIN.equals(pod.reason()))
                .map(DrainingPod::uid)
                .collect(Collectors.toSet());
        Map<String, NodeState> states = new HashMap<>();
        pods.stream()
                .map(PodObservation::of)
                .forEach(pod ->
                        states.put(pod.name(), seen.stateFor(pod.node(), pod.created(), begun.contains(pod.uid()))));
        states.values().removeIf(NodeState.SCHEDULABLE::equals);
        return states;
    }

    /** Releases all cordons, because no pod is going to be replaced or removed. */
    public void release(ClusterModel model, RingRiftClusterStatus status) {
        follow(model, status, hasQueue(model, status.stage()), DrainPlan.NONE);
    }

    private void follow(ClusterModel model, RingRiftClusterStatus status, boolean hasQueue, DrainPlan plan) {
        WorkSpec work = model.spec().knownWork();
        boolean needsNodes = work.holdsDrains() || work.protect();
        boolean needed = plan.watch() || (hasQueue && (work.protect() || work.finishWithin() != null));
        if (!needed || status.suspension() != null) {
            queues.stopWatching(id(model));
        } else if (work.holdsDrains()) {
            queues.watch(id(model), plan.cordons(), QueueWatcher.Purpose.HOLDING, needsNodes);
        } else if (plan.watch()) {
            queues.watch(id(model), plan.cordons(), QueueWatcher.Purpose.DRAINING, needsNodes);
        } else {
            queues.watch(
                    id(model),
                    Map.of(),
                    work.protect() ? QueueWatcher.Purpose.PROTECTING : QueueWatcher.Purpose.REPORTING,
                    needsNodes);
        }
    }

    /**
     * What came of annotating the pods.
     *
     * @param obstacle why a pod could not be patched
     * @param recheck when to look whether the patches have taken effect
     */
    public record Protection(Optional<Obstacle> obstacle, Optional<Duration> recheck) {}

    /** Sets and removes the annotations that hold off node autoscalers. */
    public Protection protect(ClusterModel model, RingRiftClusterStatus status, int stage, List<Pod> pods) {
        QueueObservation queue = SuspendedQueue.orElse(
                status,
                created(pods),
                () -> hasQueue(model, stage) ? queues.latest(id(model)) : new QueueObservation.Off());
        List<PodPatch> due = WorkProtection.changes(
                        pods,
                        model.spec().knownWork().protect(),
                        queue,
                        pod -> nodes.get()
                                .mayGoRegardless(PodObservation.of(pod).node()),
                        Map.of(),
                        clock.instant())
                .stream()
                .limit(MOST_PATCHES_AT_ONCE)
                .<PodPatch>map(change -> new PodPatch.Annotate(
                        PodObservation.of(change.pod()),
                        change.pod().getMetadata().getResourceVersion(),
                        change.annotations()))
                .toList();
        return new Protection(
                patcher.patch(model.namespace(), due), due.isEmpty() ? Optional.empty() : Optional.of(CHECK_PATCHES));
    }

    private static boolean hasQueue(ClusterModel model, int stage) {
        return model.spec().modesAt(stage).raftDecides();
    }

    private static ResourceID id(ClusterModel model) {
        return new ResourceID(model.name(), model.namespace());
    }
}
