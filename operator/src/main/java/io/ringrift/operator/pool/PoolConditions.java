package io.ringrift.operator.pool;

import static io.ringrift.operator.pool.PoolReport.count;
import static io.ringrift.operator.pool.PoolReport.pods;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.ScalePlan.Cause;
import io.ringrift.operator.status.Conditions;
import io.ringrift.operator.status.RolledOutCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Words the conditions of a pool. {@code Degraded} is false only if the pool has the pods that it wants and knows that;
 * while it is on its way there it is unknown. Pure.
 */
final class PoolConditions {
    static final String READY = "Ready";
    private static final String DEGRADED = "Degraded";
    private static final String QUEUE_READABLE = "QueueReadable";
    static final String PODS_UPDATED = "PodsUpdated";
    static final String CLUSTER_STOPPED = "ClusterStopped";
    private static final Reason STOPPED = new Reason(CLUSTER_STOPPED, "The cluster is scaled to zero.");

    /** A worker may need a moment to load before its first claim. */
    private static final Duration CLAIM_WITHIN = Duration.ofSeconds(30);

    /** Large images take minutes to pull. */
    private static final Duration READY_WITHIN = Duration.ofMinutes(5);

    /** After the end of its grace period. */
    private static final Duration GONE_WITHIN = Duration.ofSeconds(15);

    /** An election takes seconds. */
    private static final Duration READABLE_WITHIN = Duration.ofMinutes(1);

    private final PoolReport report;
    private final PoolGoal goal;
    private final List<PoolPod> pods;
    private final QueueObservation queue;
    private final ScalePlan plan;
    private final Instant now;

    PoolConditions(PoolReport report) {
        this.report = report;
        this.goal = report.goal();
        this.pods = report.pods();
        this.queue = report.queue();
        this.plan = report.plan();
        this.now = report.now();
    }

    /** The conditions of a pool that is not scaled. */
    static List<Condition> held(RingRiftPool pool, RingRiftPoolStatus before, Reason problem, Instant now) {
        var conditions = new Conditions(before.conditions(), pool.getMetadata().getGeneration(), now);
        conditions.put(READY, false, problem.reason(), problem.message());
        conditions.put(RolledOutCondition.TYPE, false, problem.reason(), problem.message());
        conditions.put(
                DEGRADED,
                problem.reason().equals(Admission.WAITING) ? null : true,
                problem.reason(),
                problem.message());
        return conditions.list();
    }

    List<Condition> after(RingRiftPoolStatus before) {
        var conditions =
                new Conditions(before.conditions(), report.pool().getMetadata().getGeneration(), now);
        Optional<Reason> trouble = report.problem()
                .or(this::podTrouble)
                .or(this::shortage)
                .or(this::notClaiming)
                .or(() -> queueTrouble().filter(any -> goal.sizing().followsQueue() && isUnreadableForLong(before)));
        Optional<Reason> unready = trouble.or(this::pending);
        // A drain that waits for a suspended queue is what somebody is looking at.
        Optional<Reason> suspendedDrain = drainHeld()
                .filter(any -> trouble.isEmpty()
                        && queue.isSwitchedOff()
                        && !report.pool().isMarkedForDeletion());
        Reason ready = suspendedDrain
                .or(() -> unready)
                .or(this::drainHeld)
                .orElseGet(() -> report.followsStop() ? STOPPED : new Reason(READY, "All desired pods are ready."));
        conditions.put(READY, unready.isEmpty(), ready.reason(), ready.message());
        trouble.or(report::notice)
                .ifPresentOrElse(
                        why -> conditions.put(DEGRADED, true, why.reason(), why.message()),
                        () -> uncertainty()
                                .ifPresentOrElse(
                                        why -> conditions.put(DEGRADED, null, why.reason(), why.message()),
                                        () -> conditions.put(DEGRADED, false, "AsExpected", "No problems detected.")));
        queueTrouble()
                .ifPresentOrElse(
                        why -> conditions.put(QUEUE_READABLE, false, why.reason(), why.message()),
                        () -> conditions.put(QUEUE_READABLE, true, "Read", "The work queue can be read."));
        if (report.followsStop()) {
            conditions.put(QUEUE_READABLE, null, STOPPED.reason(), STOPPED.message());
        }
        putPodsUpdated(conditions);
        conditions.putAllOf(
                RolledOutCondition.TYPE, List.of(PODS_UPDATED, READY), "All desired pods run the current template.");
        // This comes last, because RolledOut still waits for the desired size. The reason stays, for kubectl get.
        unready.filter(any -> PoolHealth.isReadyAtMin(report, before))
                .ifPresent(
                        why -> conditions.put(READY, true, why.reason(), "The pool has its minimum. " + why.message()));
        return conditions.list();
    }

    private void putPodsUpdated(Conditions conditions) {
        int outdated = goal.closingSince().isPresent()
                ? 0
                : count(pods, pod -> !pod.template().equals(goal.template()));
        String left = "Still to be replaced: " + pods(outdated) + ".";
        if (outdated == 0) {
            conditions.put(PODS_UPDATED, true, "AllUpdated", "All pods use the current template.");
        } else if (goal.paused()
                && report.problem()
                        .filter(why -> why.reason().equals("PodsRefused"))
                        .isPresent()) {
            conditions.put(
                    PODS_UPDATED, false, "PodsRefused", left + " New pods are refused; see the condition Ready.");
        } else if (goal.paused()) {
            conditions.put(
                    PODS_UPDATED,
                    false,
                    "Paused",
                    left + " Pod replacement is paused by the cluster's annotation ringrift.io/rollout.");
        } else {
            conditions.put(PODS_UPDATED, false, "Rolling", left + waitsFor(plan.draining()));
        }
    }

    private Optional<Reason> pending() {
        if (report.pool().isMarkedForDeletion()) {
            String wayOut =
                    queue instanceof QueueObservation.Off && !plan.draining().isEmpty()
                            ? " The stage is too low to tell when that has ended: raise it, or delete the pods."
                            : "";
            return Optional.of(new Reason(
                    "Draining", "The pool is deleted once its pods are gone." + waitsFor(plan.draining()) + wayOut));
        }
        return uncertainty()
                .or(() -> waiting(Cause.CLOSING, "ScalingIn", STOPPED.message()))
                .or(() -> waiting(Cause.ABOVE_MAXIMUM, "ScalingIn", "Pods are removed once they hold no work."));
    }

    private Optional<Reason> drainHeld() {
        return waiting(
                Cause.NODE_DRAIN, "DrainHeld", "Pods on unschedulable nodes are removed once they hold no work.");
    }

    private Optional<Reason> waiting(Cause cause, String reason, String message) {
        List<ScalePlan.Drain> drains =
                plan.draining().stream().filter(drain -> drain.cause() == cause).toList();
        return drains.isEmpty() ? Optional.empty() : Optional.of(new Reason(reason, message + waitsFor(drains)));
    }

    /** Why the pool may lack pods, although nothing is known to be broken. */
    private Optional<Reason> uncertainty() {
        if (goal.sizing().followsQueue() && queueTrouble().isPresent()) {
            return queueTrouble();
        }
        String blocked = blockingPod()
                .map(pod -> " " + pod.name() + " counts against max until it has terminated.")
                .orElse("");
        return isShort() ? Optional.of(new Reason("ScalingUp", size() + blocked)) : Optional.empty();
    }

    private Optional<Reason> queueTrouble() {
        if (queue instanceof QueueObservation.Unreadable(String reason)) {
            return Optional.of(new Reason(
                    "QueueUnreadable", "The work queue cannot be read (" + reason + "), so the pool keeps its size."));
        }
        if (queue instanceof QueueObservation.Suspended suspended) {
            return Optional.of(
                    new Reason("QueueSuspended", "The cluster's work queue is suspended, " + suspended.explanation()));
        }
        return queue instanceof QueueObservation.Off
                ? Optional.of(
                        new Reason(
                                "NoQueue",
                                "The cluster has a work queue only at stages 3 and 4, unless its spec.consensus.mode is bully."))
                : Optional.empty();
    }

    private boolean isUnreadableForLong(RingRiftPoolStatus before) {
        return queue instanceof QueueObservation.Unreadable
                && before.conditions().stream()
                        .anyMatch(condition -> condition.getType().equals(QUEUE_READABLE)
                                && condition.getReason().equals("QueueUnreadable")
                                && Instant.parse(condition.getLastTransitionTime())
                                        .plus(READABLE_WITHIN)
                                        .isBefore(now));
    }

    private Optional<Reason> podTrouble() {
        List<PoolPod> troubled = pods.stream()
                .filter(pod -> pod.counts() && pod.trouble().isPresent())
                .sorted(Comparator.comparing((PoolPod pod) -> pod.state() == PoolPod.State.UNSCHEDULED)
                        .thenComparing(PoolPod::created)
                        .thenComparing(PoolPod::name))
                .toList();
        String loss = loss().map(words -> " " + words).orElse("");
        return troubled.stream()
                .findFirst()
                .map(first -> new Reason(
                        first.state() == PoolPod.State.UNSCHEDULED ? "Unschedulable" : "PodsFailing",
                        pods(troubled.size()) + " cannot run. " + first.name() + ": "
                                + first.trouble().orElseThrow() + loss));
    }

    /** Why the pool stays below its desired size, although Kubernetes finds no fault with its pods. */
    private Optional<Reason> shortage() {
        if (!isShort()) {
            return Optional.empty();
        }
        return loss().map(words -> new Reason("PodLost", size() + " " + words))
                .or(() -> blockingPod()
                        .filter(pod -> pod.until()
                                .minus(PoolPod.OVERDUE)
                                .plus(GONE_WITHIN)
                                .isBefore(now))
                        .map(pod -> new Reason(
                                "PodsTerminating",
                                size() + " " + pod.name() + " is stuck terminating, and counts against max until "
                                        + pod.until() + ". " + forceDeletion(pod))))
                .or(() -> first(pod -> pod.counts()
                                && !pod.isReady()
                                && pod.created().plus(READY_WITHIN).isBefore(now))
                        .map(pod -> new Reason(
                                "PodsNotReady",
                                size() + " " + pod.name() + " is not ready"
                                        + pod.details()
                                                .waitsFor()
                                                .map(why -> ": " + why)
                                                .orElse("") + ". For its Events, run: kubectl describe pod "
                                        + reference(pod))));
    }

    /** A lost pod stays until its node returns or is deleted, but after some minutes it explains nothing any more. */
    private Optional<String> loss() {
        return first(pod -> pod.lost() && now.isBefore(pod.until()))
                .map(pod -> pod.name() + " no longer counts, because its node "
                        + pod.details().node().orElse("") + " does not answer. " + forceDeletion(pod));
    }

    private String forceDeletion(PoolPod pod) {
        return "If its node is permanently lost, run: kubectl delete pod " + reference(pod) + " --force";
    }

    private String reference(PoolPod pod) {
        return "-n " + report.pool().getMetadata().getNamespace() + " " + pod.name();
    }

    /** A terminating pod because of which {@code max} forbids a new one. */
    private Optional<PoolPod> blockingPod() {
        return count(pods, pod -> true) + plan.create() < plan.desired()
                ? first(pod -> pod.isLeaving() && pod.takesPlace(now))
                : Optional.empty();
    }

    private Optional<Reason> notClaiming() {
        Sizing sizing = goal.sizing();
        String types = String.join(", ", sizing.workTypes());
        String waited = " has claimed none of the waiting work for " + CLAIM_WITHIN.toSeconds() + " s: ";
        return plan.memory().starved().entrySet().stream()
                .filter(clock -> clock.getValue().compareTo(CLAIM_WITHIN) >= 0)
                .map(Map.Entry::getKey)
                .filter(pod -> queue.heldBy(pod)
                        .map(work -> work.hasRunFor(CLAIM_WITHIN, now) && plan.desired() < sizing.max())
                        .orElse(true))
                .min(Comparator.naturalOrder())
                .map(pod -> new Reason(
                        "NotClaiming",
                        queue.heldBy(pod)
                                .map(work -> pod + " runs " + work.count() + " of " + sizing.workPerPod()
                                        + " items, but" + waited
                                        + "set spec.scaling.workPerPod to the number that its worker runs at once.")
                                .orElseGet(() -> pod + " is ready, but" + waited
                                        + "check that its worker runs and asks for " + types + ".")));
    }

    private String waitsFor(List<ScalePlan.Drain> drains) {
        return drains.stream()
                .min(Comparator.comparing(ScalePlan.Drain::pod))
                .map(drain -> " " + drain.pod() + " may finish "
                        + queue.heldBy(drain.pod()).map(HeldWork::describe).orElse("the work that it might hold")
                        + drain.deadline().map(time -> " until " + time).orElse("") + "."
                        + (queue instanceof QueueObservation.Suspended suspended
                                ? " No result can be reported while the queue is suspended, " + suspended.explanation()
                                : ""))
                .orElse("");
    }

    private boolean isShort() {
        return count(pods, PoolPod::isReady) < plan.desired();
    }

    private String size() {
        return count(pods, PoolPod::isReady) + " of " + pods(plan.desired()) + " are ready.";
    }

    private Optional<PoolPod> first(Predicate<PoolPod> matches) {
        return pods.stream()
                .filter(matches)
                .min(Comparator.comparing(PoolPod::created).thenComparing(PoolPod::name));
    }
}
