package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.Placement;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.podupdate.io.PodRolls;
import io.ringrift.operator.podupdate.io.VoterMoves;
import io.ringrift.operator.suspension.AgentUpdate;
import io.ringrift.operator.suspension.SuspensionMessages;
import io.ringrift.operator.suspension.io.AgentUpdater;
import io.ringrift.operator.work.DrainPlan;
import io.ringrift.operator.work.io.NodeVacator;
import io.ringrift.operator.work.io.WorkGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Takes the next step of a roll, a scale-in or a node drain: cordons the pods that are about to go, and evicts one that may. */
final class RollActor {
    /** No event tells that an updated agent has stayed up. */
    private static final Duration CHECK_AGENT = Duration.ofSeconds(2);

    private final ClusterObserver observer;
    private final WorkGuard work;
    private final PodRoller roller;
    private final NodeVacator vacator;
    private final VoterMoves voterMoves;
    private final AgentUpdater updater;

    RollActor(
            ClusterObserver observer,
            WorkGuard work,
            PodRoller roller,
            NodeVacator vacator,
            VoterMoves voterMoves,
            AgentUpdater updater) {
        this.observer = observer;
        this.work = work;
        this.roller = roller;
        this.vacator = vacator;
        this.voterMoves = voterMoves;
        this.updater = updater;
    }

    /**
     * What came of the step.
     *
     * @param placement where Raft's voters run; empty if Raft does not decide
     * @param work what the status has to say of draining pods; empty if the cluster has no queue
     * @param problem why {@code spec.work.holdDrains} has no effect
     * @param recheck when the next step may be due
     */
    record Result(
            RollProgress progress,
            Optional<Placement> placement,
            Optional<WorkStatus> work,
            Optional<String> problem,
            Optional<Duration> recheck) {}

    /** Reads the StatefulSet and its pods again, because the template may have been applied since the observe step. */
    Result step(Observation observed, Plan plan, Consumer<Transition> news, Context<RingRiftCluster> context) {
        ClusterModel model = observed.model();
        Optional<Placement> placement = plan.electorate()
                .filter(electorate -> plan.pods().raft())
                .map(electorate -> voterMoves.locate(electorate.electors(), observed.seen()));
        Optional<MisplacedVoter> misplaced = placement
                .filter(any -> model.spec().workloadRef() == null)
                .flatMap(crowded ->
                        voterMoves.find(model, crowded, observed.seen().leader()));
        List<Pod> pods = ClusterObserver.pods(context);
        RollView view = PodRolls.view(
                        model,
                        observer.ownWorkload(observed.cluster(), context),
                        pods,
                        observed.seen(),
                        plan.decision())
                .withMisplaced(misplaced)
                .withKept(plan.pods().kept());

        DrainPlan drains = work.drain(model, plan.status(), view, pods, roller.isStalled(observed.id()));
        drains.events().forEach(news);
        Optional<Duration> vacating = vacator.vacate(observed.id(), view, drains.vacate());
        PodRoller.Outcome rolled = roller.roll(observed.id(), view.withWork(drains.gate()), transition -> {
            news.accept(transition);
            if (misplaced.isPresent() && transition.reason().equals(PodRoller.EVICTED)) {
                voterMoves.moved(model, placement.orElseThrow());
            }
        });
        Optional<String> updating = plan.suspension()
                .flatMap(suspension -> AgentUpdate.next(
                        suspension, view.withWork(drains.gate()), pods, model.agentImage(), observed.now()))
                .map(step -> updater.apply(model.namespace(), step, news));
        Optional<String> scaleIn = drains.scaleIn()
                .or(() -> plan.suspension()
                        .flatMap(suspension -> SuspensionMessages.scaleIn(observed.cluster(), suspension, model)));
        return new Result(
                updating.map(rolled.progress()::doing).orElse(rolled.progress()).scalingIn(scaleIn),
                placement,
                drains.status(),
                work.problem(model),
                Stream.of(rolled.recheck(), drains.recheck(), vacating, updating.map(any -> CHECK_AGENT))
                        .flatMap(Optional::stream)
                        .min(Duration::compareTo));
    }
}
