package io.ringrift.operator.reconcile;

import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** The steps that follow the observation. It keeps nothing from one run to the next. Thread-safe. */
final class Reconciliation {

    private final PlanRecorder recorder;
    private final ClusterActor actor;
    private final StatusReporter reporter;
    private final InstantSource clock;

    Reconciliation(PlanRecorder recorder, ClusterActor actor, StatusReporter reporter, InstantSource clock) {

        this.recorder = recorder;
        this.actor = actor;
        this.reporter = reporter;
        this.clock = clock;
    }

    /** Returns when to run again if no event comes first. */
    Optional<Duration> run(Observation observed, Context<RingRiftCluster> context) throws StaleException {
        try {
            Plan plan = Plan.decide(observed);
            Optional<RingRiftCluster> recorded = recorder.record(observed, plan, context);
            if (recorded.isEmpty()) {
                return Optional.of(Requeue.FOR_NEWER_VERSION);
            }
            Outcome outcome = actor.act(observed, plan, context);
            RingRiftCluster reported = reporter.report(observed, plan, recorded.get(), outcome, context);
            return Requeue.after(observed, plan, outcome, reported, clock.instant());
        } catch (RuntimeException failure) {
            actor.followLeader(observed, context);
            throw failure;
        }
    }
}
