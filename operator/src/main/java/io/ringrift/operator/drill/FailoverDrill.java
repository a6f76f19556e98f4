package io.ringrift.operator.drill;

import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.drill.DrillPlan.Probe;
import io.ringrift.operator.drill.DrillStep.Milestone;
import io.ringrift.operator.observation.PodObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Follows a failover drill: crashes the leader's agent, and waits until the cluster is whole again. */
final class FailoverDrill {
    /** By then the agent has agreed, or the kubelet has reported its restart. */
    private static final Duration CRASH_TIMEOUT = Duration.ofMinutes(1);

    private final DrillView view;
    private final Instant now;

    FailoverDrill(DrillView view) {
        this.view = view;
        this.now = view.now();
    }

    DrillStep next(DrillStatus recorded) {
        DrillStatus drill = view.probes()
                .crashed()
                .map(at -> recorded.withTriggered(at.toString()))
                .orElse(recorded);
        DrillStep step = measure(DrillStep.of(drill));
        boolean crashed =
                drill.triggered() != null || view.restarts().getOrDefault(drill.leader(), 0) > drill.restarts();
        if (!crashed) {
            return awaitCrash(step);
        }
        Optional<String> missing = missing(step);
        if (missing.isEmpty()) {
            return step.reached(Milestone.HEALTHY, now).passed(summary(step.drill()), now);
        }
        return view.hasElapsed(view.deadline(), drill.since())
                ? step.failed("after " + view.deadline().toSeconds() + " s, " + missing.get(), now)
                : step;
    }

    /** Health is checked again, because an operator may find the recorded drill much later. */
    private DrillStep awaitCrash(DrillStep step) {
        DrillStatus drill = step.drill();
        if (view.hasElapsed(CRASH_TIMEOUT, drill.since())) {
            String why = view.trouble()
                    .orElse(view.epoch() == drill.epoch() ? "it does not answer" : "the leader changed first");
            return step.aborted("the agent of " + drill.leader() + " did not crash: " + why, now);
        }
        return view.epoch() == drill.epoch() && view.trouble().isEmpty() ? new DrillStep(drill, Probe.CRASH) : step;
    }

    private DrillStep measure(DrillStep before) {
        DrillStatus drill = before.drill();
        Optional<String> leader = view.seen().leader().filter(any -> view.epoch() > drill.epoch());
        if (leader.isEmpty()) {
            return before;
        }
        Instant elected =
                view.probes().elected().filter(before.origin()::isBefore).orElse(now);
        DrillStep step = before.with(drill.successor() == null ? drill.withSuccessor(leader.get()) : drill)
                .reached(Milestone.NEW_LEADER, elected);
        if (view.hasQueue(drill.stage())) {
            step = step.reading(view.probes().read());
        }
        return labelled().equals(List.of(leader.get())) ? step.reached(Milestone.LABEL_MOVED, now) : step;
    }

    private List<String> labelled() {
        return view.seen().pods().values().stream()
                .filter(PodObservation::leads)
                .map(PodObservation::name)
                .toList();
    }

    /** What the drill still waits for, as a clause. */
    private Optional<String> missing(DrillStep step) {
        if (!step.has(Milestone.NEW_LEADER)) {
            return Optional.of("no new leader was elected");
        }
        if (view.hasQueue(step.drill().stage()) && !step.has(Milestone.QUEUE_BACK)) {
            return Optional.of("the queue does not answer");
        }
        return step.has(Milestone.LABEL_MOVED) ? view.trouble() : Optional.of("the leader's label has not moved");
    }

    private static String summary(DrillStatus drill) {
        return drill.leader().equals(drill.successor())
                ? "The agent of " + drill.leader() + " was back before another took over, so the times are those of"
                        + " its restart."
                : drill.successor() + " took over from " + drill.leader() + ", whose agent is back.";
    }
}
