package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.WorkGate;
import io.ringrift.operator.work.JobHold;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * One pod that is being drained: its deadline, and whether it may go.
 *
 * @param reason one of the reasons of {@link DrainingPod}
 * @param since from when {@code finishWithin} counts
 * @param recorded what the status says of the pod
 */
record Drain(DrainView view, RollPod pod, String reason, Instant since, Optional<DrainingPod> recorded) {
    /** Work that began this much later than its pod's drain did not just slip in ahead of the cordon. */
    private static final Duration CORDON_DELAY = Duration.ofSeconds(30);

    static Drain of(DrainView view, RollPod pod, String reason, Optional<DrainingPod> recorded) {
        // The time that a move has waited does not count towards the deadline of a roll or drain that follows it.
        boolean hasDeadline = view.finishWithin().isPresent() && !isMove(pod, reason);
        Instant since = recorded.filter(known -> !hasDeadline || known.deadline() != null)
                .map(DrainingPod::since)
                .map(Instant::parse)
                .orElseGet(() -> nextSecond(view.now()));
        // The cordon has expired while no operator ran. Work that the pod took meanwhile gets its full time.
        Optional<Instant> later = view.queue()
                .heldBy(pod.name())
                .map(HeldWork::since)
                .filter(began -> isCordoned(view, pod) && began.isAfter(since.plus(CORDON_DELAY)));
        return new Drain(view, pod, reason, later.map(Drain::nextSecond).orElse(since), recorded);
    }

    /** Nobody has asked for a better placement, so it waits for a job however long that takes. */
    private static boolean isMove(RollPod pod, String reason) {
        return reason.equals(DrainingPod.REPLACEMENT) && !pod.outdated();
    }

    private static Instant nextSecond(Instant time) {
        return time.minusNanos(1).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    }

    private static boolean isCordoned(DrainView view, RollPod pod) {
        return view.queue() instanceof QueueObservation.Read read
                && read.prepared().contains(pod.uid())
                && read.cordons().containsKey(pod.name());
    }

    Optional<Instant> deadline() {
        // The warning that a job gets on a terminating node waits for nothing.
        return view.toVacate().get(pod.name()) == NodeState.TERMINATING
                ? Optional.of(since.minusSeconds(1))
                : view.finishWithin().filter(any -> !isMove(pod, reason)).map(since::plus);
    }

    /** Whether it may hold work and has time left for it. */
    boolean isFinishing() {
        return (deadline().isPresent() || isMove(pod, reason))
                && new JobHold(view.mayBeBusy(pod), deadline()).keepsPod(view.now());
    }

    /** Whether it may go: its work is done or not waited for, and it cannot have taken more since that was seen. */
    boolean isOver() {
        return !isFinishing() && !awaitsCordon();
    }

    private boolean awaitsCordon() {
        return switch (view.queue()) {
            case QueueObservation.Read read -> !read.prepared().contains(pod.uid());
            case QueueObservation.Pending pending -> !pod.down();
            case QueueObservation.Unreadable unreadable -> false;
            case QueueObservation.Off _, QueueObservation.Suspended _ -> false;
        };
    }

    WorkGate.Rank rank() {
        if (!view.mayBeBusy(pod)) {
            return WorkGate.Rank.IDLE;
        }
        return isFinishing() ? WorkGate.Rank.FINISHING : WorkGate.Rank.INTERRUPTIBLE;
    }

    /** Why it may not go yet, as the end of a sentence. */
    Optional<String> waitsFor() {
        if (isOver()) {
            return Optional.empty();
        }
        if (!isFinishing()) {
            return Optional.of(pod.name() + " is being cordoned");
        }
        String until = deadline()
                .map(time -> " until " + time + " (spec.work.finishWithin)")
                .orElse(" without a deadline");
        if (view.queue() instanceof QueueObservation.Unreadable unreadable) {
            return Optional.of(pod.name() + " is kept" + until
                    + ", because the work queue cannot tell whether it is idle: " + unreadable.reason());
        }
        String work = work().map(HeldWork::describe).orElse("its work");
        if (view.isSuspended()) {
            return Optional.of(pod.name() + " is kept" + until
                    + ", because the queue is suspended and cannot take the result of " + work);
        }
        return Optional.of(pod.name() + " may finish " + work + until);
    }

    /** The Event for a pod that goes while it holds work. In a node drain it is published when the pod has gone. */
    Optional<Transition> interruption() {
        if (reason.equals(DrainingPod.NODE_DRAIN)) {
            return Optional.empty();
        }
        String why = deadline()
                .map(time -> "spec.work.finishWithin expired at " + time + ".")
                .orElse("set spec.work.finishWithin to let work finish.");
        return view.queue()
                .heldBy(pod.name())
                .map(work -> new Transition(
                        true,
                        "WorkInterrupted",
                        "Pod " + pod.name() + " is being removed while it holds " + work.describe() + ": " + why));
    }

    /** The Event for a node drain that has to wait, when that is first seen. */
    Optional<Transition> announcement() {
        return waitsFor()
                .filter(any -> recorded.isEmpty() && isFinishing())
                .map(words -> new Transition(false, "DrainHeld", "A node drain waits: " + words + "."));
    }

    DrainingPod status() {
        Optional<HeldWork> work = work();
        Integer none = view.queue().knows(pod.name()) ? 0 : null;
        return new DrainingPod(
                pod.name(),
                pod.uid(),
                reason,
                since.toString(),
                deadline().map(Instant::toString).orElse(null),
                work.map(HeldWork::oldest).orElse(null),
                work.map(HeldWork::count).orElse(none));
    }

    /** An operator that has just started repeats what its predecessor knew. */
    private Optional<HeldWork> work() {
        return view.queue() instanceof QueueObservation.Pending
                ? recorded.filter(known -> known.work() != null && known.held() != null)
                        .map(known -> new HeldWork(known.held(), known.work(), since))
                : view.queue().heldBy(pod.name());
    }
}
