package io.ringrift.operator.drill;

import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.DrillStatusBuilder;
import io.ringrift.operator.api.DrillsStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.drill.DrillPlan.Probe;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.HookVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers requests for drills, and advances the one that runs. It remembers nothing but {@code status.drills}. */
public final class DrillPlanner {
    private static final Duration AT_ONCE = Duration.ofMillis(25);

    /** No event tells of the answer to a probe. */
    private static final Duration FOR_PROBE = Duration.ofMillis(250);

    private static final Duration FOR_DEADLINES = Duration.ofSeconds(1);

    private final DrillView view;
    private final List<Transition> events = new ArrayList<>();
    private DrillsStatus drills;
    private Probe probe = Probe.NONE;
    private Optional<String> question = Optional.empty();
    private Optional<String> soakSince = Optional.empty();

    private DrillPlanner(DrillView view) {
        this.view = view;
        this.drills = view.cluster().knownStatus().knownDrills();
    }

    public static DrillPlan next(DrillView view) {
        return new DrillPlanner(view).decide();
    }

    private DrillPlan decide() {
        Optional<DrillStatus> before = drills.running();
        before.ifPresent(this::advance);
        DrillRequest.text(view.cluster())
                .filter(text -> view.complete() && !text.equals(drills.request()))
                .ifPresent(text -> answer(text, before.isPresent()));
        return new DrillPlan(
                drills.equals(DrillsStatus.NONE) ? null : drills,
                drills.running().filter(any -> view.complete()).map(this::shown).orElse(view.decision()),
                List.copyOf(events),
                probe,
                question,
                soakSince,
                recheck(before));
    }

    private void advance(DrillStatus drill) {
        DrillStep step = step(drill);
        DrillStatus next = step.drill();
        probe = step.probe();
        store(next);
        if (next.finished() != null) {
            boolean passed = DrillStatus.PASSED.equals(next.phase());
            events.add(event(!passed, "Drill" + next.phase(), next));
            soakSince = Optional.ofNullable(passed ? next.healthySince() : null);
        }
    }

    private DrillStep step(DrillStatus drill) {
        if (view.spec().stage() < drill.stage()) {
            return DrillStep.of(drill)
                    .aborted("spec.stage was lowered to " + view.spec().stage(), view.now());
        }
        if (!view.complete()) {
            // The time without an operator does not count against a deadline.
            return DrillStep.of(
                    drill.withOperatorRestarted(true).withSince(view.now().toString()));
        }
        return switch (drill.phase()) {
            case DrillStatus.LOWERING -> new RollbackDrill(view).lowering(drill);
            case DrillStatus.RETURNING -> new RollbackDrill(view).returning(drill);
            case DrillStatus.FAILING_OVER -> new FailoverDrill(view).next(drill);
            default ->
                DrillStep.of(drill).aborted("this operator does not know the phase " + drill.phase(), view.now());
        };
    }

    private void answer(String text, boolean busy) {
        Optional<DrillRequest> parsed = DrillRequest.parse(text);
        if (parsed.isEmpty()) {
            refuse(
                    text,
                    "the annotation " + DrillRequest.ANNOTATION + " is \"" + text + "\", but the valid forms are "
                            + DrillRequest.FORMS + "; kubectl ringrift drill writes them");
            return;
        }
        DrillRequest request = parsed.get();
        Optional<DrillStatus> previous =
                Optional.ofNullable(request.to().isPresent() ? drills.rollback() : drills.failover());
        Optional<String> refusal = busy
                ? Optional.of("another drill is in progress")
                : new DrillAdmission(view).refusal(request, previous);
        // The hook is asked only now, so that it cannot keep the cluster at the lower stage.
        Optional<HookVerdict> verdict =
                view.verdict().filter(any -> request.to().isPresent());
        if (refusal.isEmpty()
                && verdict.isPresent()
                && !verdict.get().question().equals(text)) {
            question = Optional.of(text);
            return;
        }
        refusal.or(() -> verdict.flatMap(HookVerdict::objection))
                .ifPresentOrElse(why -> refuse(text, why), () -> start(text, request, previous));
    }

    private void refuse(String text, String why) {
        drills = drills.withRequest(text).withRefusal("No drill was started: " + why + ".");
        events.add(new Transition(true, "DrillRefused", drills.refusal()));
    }

    private void start(String text, DrillRequest request, Optional<DrillStatus> previous) {
        String leader = view.seen().leader().orElseThrow();
        DrillStatusBuilder drill = DrillStatusBuilder.builder()
                .requested(request.at().toString())
                .started(view.now().toString())
                .since(view.now().toString())
                .lastPassed(previous.map(DrillStatus::lastPassed).orElse(null))
                .stage(view.spec().stage())
                .members(view.seen().members().size())
                .agentImage(view.agentImage())
                .leader(leader)
                .epoch(view.epoch())
                .healthySince(view.decision()
                        .state()
                        .healthySince()
                        .map(Instant::toString)
                        .orElse(null));
        DrillStatus started = request.to()
                .map(to -> drill.phase(DrillStatus.LOWERING).to(to).message("Rolling back to stage " + to + "."))
                .orElseGet(() -> drill.phase(DrillStatus.FAILING_OVER)
                        .restarts(view.restarts().getOrDefault(leader, 0))
                        .message("Crashing the agent of " + leader + "."))
                .build();
        drills = drills.withRequest(text).withRefusal(null);
        store(started);
        events.add(event(false, "DrillStarted", started));
    }

    private void store(DrillStatus drill) {
        drills = drill.to() == null ? drills.withFailover(drill) : drills.withRollback(drill);
    }

    /** A cluster in a drill is not at rest: its agents are polled often, and no pod is replaced. */
    private Decision shown(DrillStatus drill) {
        Decision decision = view.decision();
        boolean rests = decision.phase() == Phase.STABLE || decision.phase() == Phase.PENDING;
        return decision.in(rests ? Phase.VERIFYING : decision.phase())
                .saying(kind(drill) + " drill: " + decision.message());
    }

    /** The roll-out follows a new phase only once that is recorded. */
    private Optional<Duration> recheck(Optional<DrillStatus> before) {
        if (!before.map(DrillStatus::phase).equals(drills.running().map(DrillStatus::phase))) {
            return Optional.of(AT_ONCE);
        }
        if (probe != Probe.NONE || question.isPresent()) {
            return Optional.of(FOR_PROBE);
        }
        return before.map(any -> FOR_DEADLINES);
    }

    private static Transition event(boolean warning, String reason, DrillStatus drill) {
        return new Transition(warning, reason, "The " + kind(drill) + " drill: " + drill.message());
    }

    private static String kind(DrillStatus drill) {
        return drill.to() == null ? "failover" : "rollback";
    }
}
