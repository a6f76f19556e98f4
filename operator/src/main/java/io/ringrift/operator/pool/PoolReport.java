package io.ringrift.operator.pool;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueLoad;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.status.Conditions;
import io.ringrift.operator.status.RolledOutCondition;
import java.time.Duration;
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
 * @param created how many pods the pass has created
 * @param removed the pods that it has evicted
 */
public record PoolReport(
        RingRiftPool pool,
        PoolGoal goal,
        List<PoolPod> pods,
        QueueLoad queue,
        ScalePlan plan,
        Optional<Reason> problem,
        int created,
        List<ScalePlan.Removal> removed,
        Instant now) {

    private static final String READY = "Ready";
    private static final String DEGRADED = "Degraded";
    private static final String QUEUE_READABLE = "QueueReadable";
    private static final String PODS_UPDATED = "PodsUpdated";

    /** A worker may need a moment to load before its first claim. */
    private static final Duration CLAIM_WITHIN = Duration.ofSeconds(30);

    /** The status of a pool whose pods are left as they are. */
    public static RingRiftPoolStatus held(
            RingRiftPool pool, RingRiftPoolStatus before, List<PoolPod> pods, Reason problem, Instant now) {
        var conditions = new Conditions(before.conditions(), pool.getMetadata().getGeneration(), now);
        conditions.put(READY, false, problem.reason(), problem.message());
        conditions.put(RolledOutCondition.TYPE, false, problem.reason(), problem.message());
        conditions.put(DEGRADED, !problem.reason().equals("WaitingForCluster"), problem.reason(), problem.message());
        return counted(pool, before, pods).withConditions(conditions.list());
    }

    /** The warning that is due if the pool has become degraded, or is so for another reason. */
    public static Optional<Transition> warning(RingRiftPoolStatus before, RingRiftPoolStatus after) {
        return degraded(after)
                .filter(now -> !degraded(before).map(Condition::getReason).equals(Optional.of(now.getReason())))
                .map(now -> new Transition(true, now.getReason(), now.getMessage()));
    }

    public RingRiftPoolStatus status(RingRiftPoolStatus before) {
        RingRiftPoolStatusBuilder status = counted(pool, before, pods)
                .with()
                .desiredReplicas(plan.desired())
                .draining(plan.draining().stream()
                        .sorted(Comparator.comparing((ScalePlan.Drain drain) -> drain.cause() != Cause.OUTDATED)
                                .thenComparing(ScalePlan.Drain::pod))
                        .limit(Scaler.MOST_REPLACED_AT_ONCE)
                        .map(this::listed)
                        .toList())
                .conditions(conditions(before));
        if (queue instanceof QueueLoad.Read read) {
            status.busy(count(pods, pod -> heldBy(pod.name()).isPresent()))
                    .idle(count(pods, pod -> pod.isReady() && heldBy(pod.name()).isEmpty()))
                    .claimable(goal.sizing().followsQueue() ? read.demand().claimable() : null);
        } else if (count(pods, pod -> true) == 0) {
            status.busy(0).idle(0);
        }
        decision(before)
                .ifPresent(last -> status.decision(last.message())
                        .decisionReason(last.reason())
                        .decisionTime(now.toString()));
        return status.build();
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
                .forEach(removal -> heldBy(removal.pod())
                        .ifPresent(work -> news.add(new Transition(
                                true,
                                "WorkInterrupted",
                                removal.pod() + " was evicted while it held " + work.describe()
                                        + ". spec.work.finishWithin sets how long work may finish."))));
        return news;
    }

    private Optional<Reason> decision(RingRiftPoolStatus before) {
        if (!Objects.equals(before.desiredReplicas(), plan.desired()) || created > 0) {
            return Optional.of(size());
        }
        return removals().findFirst();
    }

    private Reason size() {
        Sizing sizing = goal.sizing();
        String wanted = "Wants " + pods(plan.desired());
        if (goal.closingSince().isPresent()) {
            String cause = pool.isMarkedForDeletion() ? "is being deleted" : "cannot join its cluster";
            return new Reason("Closing", wanted + " because the pool " + cause + ".");
        }
        if (!sizing.followsQueue()) {
            return new Reason("Replicas", wanted + " because of spec.replicas.");
        }
        if (!(queue instanceof QueueLoad.Read read)) {
            return new Reason("NoQueue", wanted + " until the work queue can be read.");
        }
        QueueLoad.Demand demand = read.demand();
        String forWork = wanted + " for " + demand.claimable() + " claimable and " + demand.held() + " held work items";
        long needed = sizing.podsFor(demand.claimable() + demand.held());
        if (needed > sizing.max()) {
            return new Reason("AtMax", forWork + "; max allows no more.");
        }
        return needed < sizing.min()
                ? new Reason("AtMin", forWork + "; min allows no fewer.")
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
            case ABOVE_MAXIMUM -> new Reason("AboveMax", what + ": the pool may have " + pods(sizing.max()) + ".");
            case OUTDATED -> new Reason("Outdated", what + ": the template has changed.");
            case ENDED -> new Reason("Ended", what + ": ended by the kubelet.");
            case CLOSING -> new Reason("Closing", what + ": the pool is being emptied.");
        };
    }

    private List<Condition> conditions(RingRiftPoolStatus before) {
        var conditions = new Conditions(before.conditions(), pool.getMetadata().getGeneration(), now);
        Optional<Reason> trouble = problem.or(this::podTrouble).or(this::notClaiming);
        trouble.or(this::pending)
                .ifPresentOrElse(
                        why -> conditions.put(READY, false, why.reason(), why.message()),
                        () -> conditions.put(READY, true, "Ready", "All desired pods are ready."));
        trouble.ifPresentOrElse(
                why -> conditions.put(DEGRADED, true, why.reason(), why.message()),
                () -> conditions.put(DEGRADED, false, "AsExpected", "Nothing is wrong."));
        queueTrouble()
                .ifPresentOrElse(
                        why -> conditions.put(QUEUE_READABLE, false, why.reason(), why.message()),
                        () -> conditions.put(QUEUE_READABLE, true, "Read", "The work queue can be read."));
        int outdated = goal.closingSince().isPresent()
                ? 0
                : count(pods, pod -> !pod.template().equals(goal.template()));
        if (outdated == 0) {
            conditions.put(PODS_UPDATED, true, "AllUpdated", "Every pod was made from the present template.");
        } else if (goal.paused()) {
            String why = " The cluster's annotation ringrift.io/rollout holds the roll.";
            conditions.put(PODS_UPDATED, false, "Paused", "Still to be replaced: " + pods(outdated) + "." + why);
        } else {
            conditions.put(
                    PODS_UPDATED, false, "Rolling", "Still to be replaced: " + pods(outdated) + "." + waitsFor());
        }
        conditions.putAllOf(
                RolledOutCondition.TYPE, List.of(PODS_UPDATED, READY), "All desired pods run the present template.");
        return conditions.list();
    }

    private Optional<Reason> pending() {
        if (pool.isMarkedForDeletion()) {
            String wayOut = queue instanceof QueueLoad.Off && !plan.draining().isEmpty()
                    ? " The stage is too low to tell when that has ended: raise it, or delete the pods."
                    : "";
            return Optional.of(
                    new Reason("Draining", "The pool is deleted once its pods are gone." + waitsFor() + wayOut));
        }
        if (goal.sizing().followsQueue() && queueTrouble().isPresent()) {
            return queueTrouble();
        }
        int ready = count(pods, PoolPod::isReady);
        if (ready < plan.desired()) {
            return Optional.of(new Reason("ScalingUp", ready + " of " + pods(plan.desired()) + " are ready."));
        }
        return plan.draining().stream().anyMatch(drain -> drain.cause() == Cause.ABOVE_MAXIMUM)
                ? Optional.of(new Reason("ScalingIn", "Pods go once they hold no work." + waitsFor()))
                : Optional.empty();
    }

    private Optional<Reason> queueTrouble() {
        return switch (queue) {
            case QueueLoad.Read _ -> Optional.empty();
            case QueueLoad.Off _ ->
                Optional.of(new Reason("NoQueue", "The cluster has a work queue only at stages 3 and 4."));
            case QueueLoad.Unreadable(String reason) ->
                Optional.of(new Reason(
                        "QueueUnreadable", "The work queue cannot be read (" + reason + "), so the size stays."));
        };
    }

    private Optional<Reason> podTrouble() {
        List<PoolPod> troubled = pods.stream()
                .filter(pod -> pod.trouble().isPresent())
                .sorted(Comparator.comparing((PoolPod pod) -> pod.state() == PoolPod.State.UNSCHEDULED)
                        .thenComparing(PoolPod::created)
                        .thenComparing(PoolPod::name))
                .toList();
        return troubled.stream()
                .findFirst()
                .map(first -> new Reason(
                        first.state() == PoolPod.State.UNSCHEDULED ? "Unschedulable" : "PodsFailing",
                        pods(troubled.size()) + " cannot run. " + first.name() + ": "
                                + first.trouble().orElseThrow()));
    }

    private Optional<Reason> notClaiming() {
        return plan.memory().starved().entrySet().stream()
                .filter(clock -> clock.getValue().compareTo(CLAIM_WITHIN) >= 0)
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder())
                .map(pod -> new Reason(
                        "NotClaiming",
                        pod + " is ready, but has claimed none of the waiting work for " + CLAIM_WITHIN.toSeconds()
                                + " s: check that its worker runs and asks for "
                                + String.join(", ", goal.sizing().workTypes()) + "."));
    }

    private String waitsFor() {
        return plan.draining().stream()
                .min(Comparator.comparing(ScalePlan.Drain::pod))
                .map(drain -> " " + drain.pod() + " may finish "
                        + heldBy(drain.pod()).map(HeldWork::describe).orElse("the work that it might hold")
                        + drain.deadline().map(time -> " until " + time).orElse("") + ".")
                .orElse("");
    }

    private DrainingPod listed(ScalePlan.Drain drain) {
        Optional<HeldWork> work = heldBy(drain.pod());
        return new DrainingPod(
                drain.pod(),
                null,
                drain.cause() == Cause.OUTDATED ? DrainingPod.REPLACEMENT : DrainingPod.SCALE_IN,
                drain.since().map(Instant::toString).orElse(null),
                drain.deadline().map(Instant::toString).orElse(null),
                work.map(HeldWork::oldest).orElse(null),
                work.map(HeldWork::count).orElse(null));
    }

    private Optional<HeldWork> heldBy(String pod) {
        return queue instanceof QueueLoad.Read read
                ? Optional.ofNullable(read.held().get(pod))
                : Optional.empty();
    }

    private static RingRiftPoolStatus counted(RingRiftPool pool, RingRiftPoolStatus before, List<PoolPod> pods) {
        return before.with()
                .observedGeneration(pool.getMetadata().getGeneration())
                .selector(Labels.POOL + "=" + pool.getMetadata().getName())
                .replicas(count(pods, pod -> true))
                .readyReplicas(count(pods, PoolPod::isReady))
                .build();
    }

    private static Optional<Condition> degraded(RingRiftPoolStatus status) {
        return status.conditions().stream()
                .filter(condition -> condition.getType().equals(DEGRADED)
                        && condition.getStatus().equals("True"))
                .findFirst();
    }

    private static int count(List<PoolPod> pods, Predicate<PoolPod> matches) {
        return (int) pods.stream()
                .filter(pod -> !pod.isLeaving() && matches.test(pod))
                .count();
    }

    private static String pods(long count) {
        return count + (count == 1 ? " pod" : " pods");
    }
}
