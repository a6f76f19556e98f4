package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.secrets.TokenRotation;
import io.ringrift.operator.storage.io.ClaimPatcher;
import io.ringrift.operator.work.io.WorkGuard;
import io.ringrift.operator.workload.PodTemplate;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Patches the labels and annotations of a cluster's pods and claims, and has those pods evicted that must be replaced. */
final class PodActor {
    private final ClusterObserver observer;
    private final PodPatcher patcher;
    private final ClaimPatcher claims;
    private final RollActor rolls;
    private final WorkGuard work;
    private final SidecarInjector injector;
    private final EventRecorder events;
    private final InstantSource clock;

    PodActor(
            ClusterObserver observer,
            PodPatcher patcher,
            ClaimPatcher claims,
            RollActor rolls,
            WorkGuard work,
            SidecarInjector injector,
            EventRecorder events,
            InstantSource clock) {
        this.observer = observer;
        this.patcher = patcher;
        this.claims = claims;
        this.rolls = rolls;
        this.work = work;
        this.injector = injector;
        this.events = events;
        this.clock = clock;
    }

    /**
     * What came of updating the pods.
     *
     * @param unpatched why a pod could not be patched
     * @param nextPatch when another patch may be due
     * @param stuck what the owner of a foreign workload has to do about pods that do not follow its template
     */
    record Result(
            Optional<Obstacle> unpatched,
            Optional<Duration> nextPatch,
            RollActor.Result roll,
            Optional<String> stuck) {}

    /** Reads pods and replies again: most agents have answered the push since the observe step. */
    Result update(Observation observed, Plan plan, Optional<TokenRotation> rotation, Context<RingRiftCluster> context) {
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
        rotation.ifPresent(known -> due.addAll(PodPatch.tokens(known, pods.stream())));
        if (model.spec().workloadRef() == null) {
            Stream<Pod> members = pods.stream()
                    .filter(pod ->
                            observed.seen().pods().containsKey(pod.getMetadata().getName()));
            due.addAll(PodPatch.commonMetadata(PodTemplate.metadata(model), members));
        }
        Optional<Obstacle> unpatched = patcher.patch(model.namespace(), due).or(() -> claims.patch(model, pods));

        RollActor.Result rolled = rolls.step(observed, plan, news, context);
        WorkGuard.Protection protection =
                work.protect(model, plan.status(), plan.assignment().decidingStage(), pods);
        Optional<String> stuck = observed.foreign()
                .filter(workload -> !plan.decision().isPaused())
                .flatMap(workload -> injector.evictStuck(observed.cluster(), workload, pods.stream(), news));
        return new Result(unpatched.or(protection::obstacle), patches.recheck().or(protection::recheck), rolled, stuck);
    }
}
