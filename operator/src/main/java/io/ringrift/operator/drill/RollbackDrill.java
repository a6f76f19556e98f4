package io.ringrift.operator.drill;

import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.drill.DrillStep.Milestone;
import io.ringrift.operator.observation.ClusterObservation.ObservedLeadership;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.RolloutRequest;
import io.ringrift.operator.rollout.RolloutState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Follows a rollback drill. The roll-out itself moves the agents, to {@link DrillStatus#targetStage()}, so the drill
 * takes the same path as an edit of the spec.
 */
final class RollbackDrill {
    /** The queue may be off meanwhile, so a lower stage that does not work is not given the whole deadline. */
    private static final Duration LONGEST_LOWERING = Duration.ofMinutes(2);

    private final DrillView view;
    private final Instant now;

    RollbackDrill(DrillView view) {
        this.view = view;
        this.now = view.now();
    }

    DrillStep lowering(DrillStatus drill) {
        DrillStep step = notingSuccessor(drill.triggered() == null ? drill.withTriggered(now.toString()) : drill);
        if (view.isAt(drill.to()) && view.holds(Gate.Name.ACKNOWLEDGED)) {
            step = step.reached(Milestone.SWITCHED, now);
            if (view.holds(Gate.Name.ONE_LEADER) && isElectedAt(drill.to())) {
                step = step.reached(Milestone.ONE_LEADER, now);
                if (view.failingGate().isEmpty()) {
                    step = step.reached(Milestone.HEALTHY, now);
                    return isVerified() ? turn(step) : step;
                }
            }
        }
        Duration limit = Collections.min(List.of(LONGEST_LOWERING, view.deadline()));
        if (!view.hasElapsed(limit, drill.since())) {
            return step;
        }
        String why = "stage " + drill.to() + " was not healthy after " + limit.toSeconds() + " s: "
                + view.failingGate().orElse("it has not elected a leader");
        return turn(step.with(step.drill().withFailure(why)));
    }

    DrillStep returning(DrillStatus drill) {
        DrillStep step = notingSuccessor(drill);
        RolloutState state = view.decision().state();
        if (state.failure().isPresent() || view.decision().phase() == Phase.DEGRADED) {
            return step.failed(
                    "the return did not pass its gates: "
                            + state.failure().orElse(view.decision().message()),
                    now);
        }
        boolean queueWasOff = view.hasQueue(drill.stage()) && !view.hasQueue(drill.to());
        if (queueWasOff && view.hasQueue(view.decision().assignment().decidingStage())) {
            step = step.reading(view.probes().read());
        }
        if (view.isAt(drill.stage())) {
            step = step.reached(Milestone.STAGE_BACK, now);
            if (!queueWasOff || step.has(Milestone.QUEUE_BACK)) {
                return drill.failure() == null ? passed(step) : step.failed(drill.failure(), now);
            }
        }
        // A step has its own deadline, and a pause has none.
        boolean waits = state.move().isEmpty() && !view.decision().isPaused();
        if (waits && view.hasElapsed(view.deadline(), drill.since())) {
            String why = view.isAt(drill.stage())
                    ? "the queue does not answer"
                    : view.decision().message();
            return step.failed("the return did not end in time: " + why, now);
        }
        return step;
    }

    private DrillStep notingSuccessor(DrillStatus drill) {
        return DrillStep.of(view.seen()
                .leader()
                .filter(leader -> drill.successor() == null && !leader.equals(drill.leader()))
                .map(drill::withSuccessor)
                .orElse(drill));
    }

    private DrillStep passed(DrillStep step) {
        DrillStatus drill = step.drill();
        String result = "Stage " + drill.to() + " worked, and stage " + drill.stage() + " is back.";
        return view.probes()
                .interrupted()
                .map(time -> new LeaderInterruption(drill.leader(), Optional.ofNullable(drill.successor()), time))
                .map(cost -> step.with(drill.withLeaderInterruptedSeconds(cost.seconds()))
                        .passed(result + " " + cost.describe(), now))
                .orElseGet(() -> step.passed(result, now));
    }

    /** For a moment after the switch, all agents may still name the leader of the stage before. */
    private boolean isElectedAt(int stage) {
        Optional<String> source = view.seen().leadership().flatMap(ObservedLeadership::source);
        return source.equals(Optional.of(view.hasQueue(stage) ? "raft" : "bully"));
    }

    private boolean isVerified() {
        Duration verify =
                RolloutRequest.brief(Durations.parse(view.spec().rollout().verify()));
        return view.decision()
                .state()
                .healthySince()
                .filter(since -> !now.isBefore(since.plus(verify)))
                .isPresent();
    }

    private DrillStep turn(DrillStep step) {
        DrillStatus drill = step.reached(Milestone.RETURN_STARTED, now).drill();
        return DrillStep.of(drill.with()
                .phase(DrillStatus.RETURNING)
                .since(now.toString())
                .message("Returning to stage " + drill.stage() + ".")
                .build());
    }
}
