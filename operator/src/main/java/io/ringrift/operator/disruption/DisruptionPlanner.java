package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.PodHold;
import io.ringrift.operator.podupdate.PodHold.Kind;
import io.ringrift.operator.podupdate.PodHolds;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.Standings;
import io.ringrift.operator.suspension.SuspensionMessages;
import io.ringrift.operator.work.WorkProtection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides rolls, scale-ins, node drains, in-place updates and changes to an adopted template from one view. Pure. */
public final class DisruptionPlanner {
    /** This keeps the status small during a large roll. */
    private static final int MAX_VERDICTS = 20;
    /** No event tells that an agent has stayed up, that a voter has caught up, or that a patch met a conflict. */
    private static final Duration RECHECK = Duration.ofSeconds(2);

    private final DisruptionView view;
    private final DrainView work;
    private final DrainPlan drains;
    private final RollView roll;
    private final PodHolds holds;
    private final Optional<AdoptedRoll> adopted;
    private final Optional<AgentUpdate> update;
    private final RollStep step;
    private final List<Verdict> verdicts;

    private record Verdict(String pod, PodDemand demand, PodHold hold) {}

    private DisruptionPlanner(DisruptionView view) {
        this.view = view;
        work = view.drains(view.roll());
        drains = view.ownsWorkload() ? DrainPlanner.plan(work) : DrainPlan.NONE;
        roll = work.roll().withWork(drains.gate());
        holds = new PodHolds(roll);
        adopted = view.adopted().map(workload -> new AdoptedRoll(view, work, workload));
        update = AgentUpdate.next(view, roll);
        step = update.filter(AgentUpdate::stopsAgent)
                .<RollStep>map(first -> new RollStep.Wait(first.hold().reason(), Optional.empty()))
                .orElseGet(() -> view.ownsWorkload() ? rollStep() : new RollStep.Done());
        verdicts = Stream.concat(scaleIn(), work.staying().stream().flatMap(pod -> verdict(pod).stream()))
                .sorted(Comparator.comparing(verdict -> verdict.hold().kind()))
                .toList();
    }

    /** @param voters asks how far the voters' logs are; it is called only if a verdict depends on that */
    public static DisruptionPlan plan(DisruptionView view, Function<RollView, Standings> voters) {
        var planner = new DisruptionPlanner(view);
        boolean ask = planner.step instanceof RollStep.AskVoters
                || planner.verdicts.stream().anyMatch(verdict -> verdict.hold().equals(PodHolds.VOTERS_NOT_ASKED));
        return (ask ? new DisruptionPlanner(view.withStandings(Optional.of(voters.apply(planner.roll)))) : planner)
                .plan();
    }

    /** The disruption budget, which is applied with the other objects before any pod is evicted. */
    public static BudgetPlan budget(DisruptionView view) {
        return BudgetPlan.of(view);
    }

    private RollStep rollStep() {
        RollStep next = RollPlanner.next(roll, view.now());
        return view.configStale() && !(next instanceof RollStep.Done)
                ? new RollStep.Wait(
                        "new pods need ConfigMap " + view.model().runtimeConfigMap()
                                + ", which cannot be written; see the condition ObjectsApplied",
                        Optional.empty())
                : next;
    }

    private DisruptionPlan plan() {
        WorkSpec spec = view.model().spec().knownWork();
        // After a short stop, the cordons of the old pods have yet to be released.
        boolean watch = drains.watch()
                || (roll.raft()
                        && (spec.protect()
                                || view.status().hasStopPhase(StopStatus.STARTING)
                                || spec.finishWithin() != null
                                || adopted.filter(AdoptedRoll::waitsForJobs).isPresent()));
        List<WorkProtection.Change> annotations = new ArrayList<>(WorkProtection.changes(
                view.pods(),
                spec.protect(),
                work.queue(),
                pod -> view.nodes().mayGoRegardless(PodObservation.of(pod).node()),
                Map.of(),
                view.now()));
        annotations.addAll(AgentImage.rewrites(view));
        Optional<Injection> injection = adopted.flatMap(AdoptedRoll::injection);
        boolean soon = !annotations.isEmpty()
                || injection.isPresent()
                || !drains.vacate().isEmpty()
                || update.isPresent()
                || verdicts.stream()
                        .map(verdict -> verdict.hold().kind())
                        .anyMatch(kind -> kind == Kind.MAJORITY || (kind == Kind.JOB && adopted.isPresent()));
        return new DisruptionPlan(
                roll,
                drains.withVacate(drains.vacate().stream()
                        .filter(pod -> pendingRestart(pod).isEmpty())
                        .toList()),
                watch && view.status().suspension() == null && !view.model().stopped(),
                step,
                RollPlanner.isSettled(roll, view.now()),
                update,
                injection,
                adopted.flatMap(AdoptedRoll::stuck),
                annotations,
                progress(),
                verdicts.stream()
                        .limit(MAX_VERDICTS)
                        .map(verdict -> new DisruptionStatus(
                                verdict.pod(),
                                verdict.demand().word,
                                verdict.hold().kind().word,
                                verdict.hold().reason()))
                        .toList(),
                Stream.of(soon ? Optional.of(RECHECK) : drains.recheck(), RollPlanner.recheck(roll, view.now()))
                        .flatMap(Optional::stream)
                        .min(Comparator.naturalOrder()));
    }

    private Optional<PodHold> pendingRestart(RollPod toEvict) {
        return update.filter(next -> next.delaysEviction(toEvict, roll)).map(AgentUpdate::hold);
    }

    private Stream<Verdict> scaleIn() {
        PodHold hold = drains.scaleIn()
                .or(this::stopWait)
                .map(Kind.JOB::because)
                .or(() -> suspendedScaleIn().map(Kind.STATE_COPY::because))
                .orElse(Kind.TURN.because("it is removed once it is cordoned and Raft has changed its voters"));
        return work.surplus().stream().map(pod -> new Verdict(pod.name(), PodDemand.SCALE_IN, hold));
    }

    private Optional<String> stopWait() {
        return Optional.ofNullable(view.status().stop()).map(StopStatus::waitsFor);
    }

    private Optional<String> suspendedScaleIn() {
        return Optional.ofNullable(view.status().suspension())
                .flatMap(_ -> SuspensionMessages.scaleIn(view.cluster(), view.model()));
    }

    private Optional<Verdict> verdict(RollPod pod) {
        if (work.mustVacate(pod)) {
            PodHold hold = holds.ofEviction(pod)
                    .or(() -> pendingRestart(pod))
                    .orElse(Kind.TURN.because("it is evicted as soon as the disruption budgets allow"));
            return Optional.of(new Verdict(pod.name(), PodDemand.NODE_DRAIN, hold));
        }
        if (update.filter(next -> next.pod().equals(pod)).isPresent()) {
            return Optional.of(
                    new Verdict(pod.name(), PodDemand.AGENT_IMAGE, update.get().hold()));
        }
        if (adopted.isPresent()) {
            return adopted.get().verdict(pod).map(hold -> new Verdict(pod.name(), PodDemand.TEMPLATE, hold));
        }
        boolean misplaced = roll.misplaced()
                .filter(voter -> voter.member().equals(pod.name()))
                .isPresent();
        if (!pod.outdated() && !misplaced) {
            return Optional.empty();
        }
        // The roll asks the voters only when it is the turn of one.
        PodHold hold = holds.ofReplacement(pod)
                .filter(known -> !known.equals(PodHolds.VOTERS_NOT_ASKED))
                .or(() -> PodHolds.job(roll, pod))
                .filter(known -> known.kind() != Kind.TURN)
                .or(() -> roll.heldByDeadNode(pod))
                .orElse(Kind.TURN.because(
                        roll.pace().isQuick()
                                ? "after the first pod, up to " + roll.pace().maxUnavailable()
                                        + " may be unavailable, and voters go one at a time"
                                : "pods are replaced one at a time"));
        return Optional.of(new Verdict(pod.name(), pod.outdated() ? PodDemand.TEMPLATE : PodDemand.PLACEMENT, hold));
    }

    private RollProgress progress() {
        Optional<String> other = update.map(next -> next.hold().reason())
                .or(() -> adopted.flatMap(any -> verdicts.stream().findFirst())
                        .map(verdict -> verdict.hold().reason()));
        Optional<String> waits = switch (step) {
            case RollStep.Wait wait -> Optional.of(wait.reason());
            case RollStep.AwaitWork await -> Optional.of(await.reason());
            default -> Optional.empty();
        };
        RollProgress counted = roll.progress();
        return new RollProgress(
                counted.updated(),
                counted.total(),
                counted.underWay() || other.isPresent(),
                other.or(() -> waits),
                drains.scaleIn().or(this::stopWait).or(this::suspendedScaleIn),
                Optional.empty());
    }
}
