package io.ringrift.operator.pool;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.status.Health;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts one pass over a pool into its status and Events. Pure.
 *
 * @param pods as they were before the pass
 * @param problem why the pool is not scaled, or what the API server has refused
 * @param notice what is wrong without keeping pods from running
 * @param created how many pods the pass has created
 * @param removed the pods that it has removed
 */
public record PoolReport(
        RingRiftPool pool,
        PoolGoal goal,
        List<PoolPod> pods,
        QueueObservation queue,
        ScalePlan plan,
        Optional<Reason> problem,
        Optional<Reason> notice,
        int created,
        List<ScalePlan.Removal> removed,
        Instant now) {

    /** The status of a pool whose pods are left as they are. */
    public static RingRiftPoolStatus held(
            RingRiftPool pool, RingRiftPoolStatus before, List<PoolPod> pods, Reason problem, Instant now) {
        return failed(pool, counted(pool, before, pods), problem, now);
    }

    /** The status after a pass that has thrown. The numbers are those of the last good one. */
    public static RingRiftPoolStatus failed(RingRiftPool pool, RingRiftPoolStatus before, Reason failure, Instant now) {
        RingRiftPoolStatus status = before.withConditions(PoolConditions.held(pool, before, failure, now));
        return PoolHealth.addTo(status, before, pool, Health.Pods.CURRENT, now);
    }

    /** The warning that is due if the pool has become degraded, or is so for another reason. */
    public static Optional<Transition> warning(RingRiftPoolStatus before, RingRiftPoolStatus after) {
        return after.degradation()
                .filter(now -> !before.degradation().map(Condition::getReason).equals(Optional.of(now.getReason())))
                .map(now -> new Transition(true, now.getReason(), now.getMessage()));
    }

    public RingRiftPoolStatus status(RingRiftPoolStatus before) {
        RingRiftPoolStatusBuilder status = counted(pool, before, pods)
                .with()
                .desiredReplicas(plan.desired())
                .draining(draining())
                .conditions(new PoolConditions(this).after(before));
        boolean known = queue instanceof QueueObservation.Read
                || (queue instanceof QueueObservation.Suspended suspended
                        && suspended.unknown().isEmpty());
        if (known) {
            status.busy(count(pods, pod -> queue.heldBy(pod.name()).isPresent()))
                    .idle(count(
                            pods,
                            pod -> pod.isReady() && queue.heldBy(pod.name()).isEmpty()))
                    .claimable(
                            goal.sizing().followsQueue() && queue instanceof QueueObservation.Read read
                                    ? read.demand().claimable()
                                    : null);
        } else if (count(pods, pod -> true) == 0) {
            status.busy(0).idle(0);
        }
        decision(before)
                .ifPresent(last -> status.decision(last.message())
                        .decisionReason(last.reason())
                        .decisionTime(now.toString()));
        return PoolHealth.addTo(status.build(), before, pool, PoolHealth.pods(this, before), now);
    }

    /** Those whose deadlines must survive a restart of the operator come first. */
    public List<DrainingPod> draining() {
        return plan.draining().stream()
                .sorted(Comparator.comparing((ScalePlan.Drain drain) -> !Scaler.hasOwnDeadline(drain.cause()))
                        .thenComparing(ScalePlan.Drain::pod))
                .limit(Scaler.MOST_REPLACED_AT_ONCE)
                .map(this::listed)
                .toList();
    }

    /** Whether the pool is emptied because its cluster is scaled to zero. */
    boolean followsStop() {
        return goal.closingSince().isPresent() && !pool.isMarkedForDeletion() && problem.isEmpty();
    }

    /** Whether the pass has made some of the planned changes, and left others to the next one. */
    public boolean isHalfDone() {
        return (created > 0 && created < plan.create())
                || (!removed.isEmpty() && removed.size() < plan.remove().size());
    }

    /** The Events for what the pass has done. */
    public List<Transition> news() {
        List<Transition> news = new ArrayList<>();
        if (created > 0) {
            news.add(new Transition(false, "PodsCreated", "Created " + pods(created) + ". " + size().message()));
        }
        removals().forEach(removal -> news.add(new Transition(false, "PodsRemoved", removal.message())));
        removed.stream()
                .filter(removal -> !removal.ifIdle() && removal.cause() != Cause.ENDED)
                .forEach(removal ->
                        queue.heldBy(removal.pod()).ifPresent(work -> news.add(interruption(removal, work))));
        return news;
    }

    private Transition interruption(ScalePlan.Removal removal, HeldWork work) {
        String why = goal.toVacate().get(removal.pod()) == NodeState.TERMINATING
                ? "Its node is being terminated."
                : (removal.cause() == Cause.NODE_DRAIN ? "Its node is being drained. " : "")
                        + "spec.work.finishWithin sets how long work may finish.";
        return new Transition(
                true,
                "WorkInterrupted",
                "Pod " + removal.pod() + " was removed while it held " + work.describe() + ". " + why);
    }

    private Optional<Reason> decision(RingRiftPoolStatus before) {
        if (!Objects.equals(before.desiredReplicas(), plan.desired()) || created > 0) {
            return Optional.of(size());
        }
        return removals().findFirst();
    }

    private Reason size() {
        Sizing sizing = goal.sizing();
        String wanted = "Desired size is " + pods(plan.desired());
        if (followsStop()) {
            return new Reason(PoolConditions.CLUSTER_STOPPED, wanted + " because the cluster is scaled to zero.");
        }
        if (goal.closingSince().isPresent()) {
            String cause = pool.isMarkedForDeletion() ? "is being deleted" : "cannot join its cluster";
            return new Reason("Closing", wanted + " because the pool " + cause + ".");
        }
        if (!sizing.followsQueue()) {
            return new Reason("Replicas", wanted + " because of spec.replicas.");
        }
        if (!(queue instanceof QueueObservation.Read read)) {
            return new Reason("NoQueue", wanted + " until the work queue can be read.");
        }
        long claimable = read.demand().claimable();
        long held = sizing.heldBy(pods.stream(), queue);
        String forWork = wanted + " for " + claimable + " claimable and " + held + " held work items";
        long needed = sizing.podsFor(claimable + held);
        if (needed > sizing.max()) {
            return new Reason("AtMax", forWork + "; limited by scaling.max.");
        }
        return needed < sizing.min()
                ? new Reason("AtMin", forWork + "; kept at scaling.min.")
                : new Reason("Queue", forWork + ".");
    }

    private Stream<Reason> removals() {
        Map<Cause, Long> counts = removed.stream()
                .collect(Collectors.groupingBy(ScalePlan.Removal::cause, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream().map(count -> removal(count.getKey(), "Removed " + pods(count.getValue())));
    }

    private Reason removal(Cause cause, String what) {
        Sizing sizing = goal.sizing();
        return switch (cause) {
            case IDLE ->
                new Reason("Idle", what + ": idle for " + sizing.idleFor().toSeconds() + " s.");
            case ABOVE_MAXIMUM -> new Reason("AboveMax", what + ": the pool is limited to " + pods(sizing.max()) + ".");
            case OUTDATED -> new Reason("Outdated", what + ": the template has changed.");
            case ENDED -> new Reason("Ended", what + ": terminated by the kubelet.");
            case LOST -> new Reason("Lost", what + ": the node does not answer.");
            case CRASHING -> new Reason("Crashing", what + ": the kubelet would be slow to restart the worker.");
            case NODE_DRAIN -> new Reason("NodeDrain", what + ": the node is unschedulable.");
            case CLOSING -> new Reason("Closing", what + ": the pool is being emptied.");
        };
    }

    private DrainingPod listed(ScalePlan.Drain drain) {
        Optional<HeldWork> work = queue.heldBy(drain.pod());
        return new DrainingPod(
                drain.pod(),
                null,
                switch (drain.cause()) {
                    case OUTDATED -> DrainingPod.REPLACEMENT;
                    case NODE_DRAIN -> DrainingPod.NODE_DRAIN;
                    default -> DrainingPod.SCALE_IN;
                },
                drain.since().map(Instant::toString).orElse(null),
                drain.deadline().map(Instant::toString).orElse(null),
                work.map(HeldWork::oldest).orElse(null),
                work.map(HeldWork::count).orElse(null));
    }

    private static RingRiftPoolStatus counted(RingRiftPool pool, RingRiftPoolStatus before, List<PoolPod> pods) {
        return before.with()
                .observedGeneration(pool.getMetadata().getGeneration())
                .selector(Labels.POOL + "=" + pool.getMetadata().getName())
                .replicas(count(pods, pod -> true))
                .readyReplicas(count(pods, PoolPod::isReady))
                .build();
    }

    static int count(List<PoolPod> pods, Predicate<PoolPod> matches) {
        return (int)
                pods.stream().filter(pod -> pod.counts() && matches.test(pod)).count();
    }

    static String pods(long count) {
        return count + (count == 1 ? " pod" : " pods");
    }
}
