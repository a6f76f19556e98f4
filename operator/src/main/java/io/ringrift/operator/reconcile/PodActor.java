package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.Placement;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.podupdate.io.PodRolls;
import io.ringrift.operator.podupdate.io.VoterMoves;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Patches the labels and annotations of a cluster's pods, and evicts those that have to be replaced. */
final class PodActor {
    private final ClusterObserver observer;
    private final PodPatcher patcher;
    private final PodRoller roller;
    private final VoterMoves voterMoves;
    private final SidecarInjector injector;
    private final EventRecorder events;
    private final InstantSource clock;

    PodActor(
            ClusterObserver observer,
            PodPatcher patcher,
            PodRoller roller,
            VoterMoves voterMoves,
            SidecarInjector injector,
            EventRecorder events,
            InstantSource clock) {
        this.observer = observer;
        this.patcher = patcher;
        this.roller = roller;
        this.voterMoves = voterMoves;
        this.injector = injector;
        this.events = events;
        this.clock = clock;
    }

    /**
     * What came of updating the pods.
     *
     * @param unpatched why a pod could not be patched
     * @param nextPatch when another patch may be due
     * @param placement where Raft's voters run; empty if Raft does not decide
     * @param stuck what the owner of a foreign workload has to do about pods that do not follow its template
     */
    record Result(
            Optional<Obstacle> unpatched,
            Optional<Duration> nextPatch,
            Optional<Placement> placement,
            PodRoller.Outcome roll,
            Optional<String> stuck) {}

    /** Reads pods and replies again: most agents have answered the push since the observe step. */
    Result update(Observation observed, Plan plan, Context<RingRiftCluster> context) {
        ClusterModel model = observed.model();
        Consumer<Transition> news = transition -> events.publish(observed.cluster(), transition);
        List<Pod> pods = ClusterObserver.pods(context);
        PodPatch.Plan patches = PodPatch.plan(
                observer.members(model, pods),
                observed.leaderless(),
                plan.assignment(),
                Instant.parse(plan.status().rollout().since()),
                clock.instant());
        List<PodPatch> due = new ArrayList<>(patches.now());
        due.addAll(PodPatch.votes(model, pods.stream()));
        Optional<Obstacle> unpatched = patcher.patch(model.namespace(), due);

        Optional<Placement> placement = plan.electorate()
                .filter(electorate -> !electorate.everybody())
                .map(electorate -> Placement.of(electorate.electors(), observed.seen()));
        PodRoller.Outcome rolled = roll(observed, plan, placement, news, context);
        Optional<String> stuck = observed.foreign()
                .flatMap(workload -> injector.evictStuck(observed.cluster(), workload, pods.stream(), news));
        return new Result(unpatched, patches.recheck(), placement, rolled, stuck);
    }

    private PodRoller.Outcome roll(
            Observation observed,
            Plan plan,
            Optional<Placement> placement,
            Consumer<Transition> news,
            Context<RingRiftCluster> context) {
        ClusterModel model = observed.model();
        Optional<MisplacedVoter> misplaced = placement
                .filter(any -> model.spec().workloadRef() == null)
                .flatMap(crowded ->
                        voterMoves.find(model, crowded, observed.seen().leader()));
        RollView view = PodRolls.view(
                model,
                observer.ownWorkload(observed.cluster(), context),
                ClusterObserver.pods(context),
                observed.seen(),
                plan.decision());
        return roller.roll(observed.id(), view.withMisplaced(misplaced), transition -> {
            news.accept(transition);
            if (misplaced.isPresent() && transition.reason().equals(PodRoller.EVICTED)) {
                voterMoves.moved(model, placement.orElseThrow());
            }
        });
    }
}
