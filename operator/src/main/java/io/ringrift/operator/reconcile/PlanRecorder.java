package io.ringrift.operator.reconcile;

import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.Transitions;
import io.ringrift.operator.status.io.FormerClusters;
import io.ringrift.operator.status.io.StatusRecorder;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.status.memory.FormerCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The record step: stores in the resource what the next operator needs if this one is killed while it acts. */
final class PlanRecorder {
    private final StatusRecorder statuses;
    private final FormerClusters formerClusters;
    private final SidecarInjector injector;

    PlanRecorder(StatusRecorder statuses, FormerClusters formerClusters, SidecarInjector injector) {
        this.statuses = statuses;
        this.formerClusters = formerClusters;
        this.injector = injector;
    }

    /** Gives a new resource the status that a deleted one of its name left, before its agents are told anything. */
    RingRiftCluster inherit(RingRiftCluster cluster, Context<RingRiftCluster> context) throws StaleException {
        if (cluster.knownStatus().rollout() != null) {
            return cluster;
        }
        Optional<FormerCluster> former = formerClusters.before(cluster);
        return former.isEmpty() ? cluster : statuses.store(cluster, former.get().inherited(cluster), context);
    }

    /** Returns the resource with the plan in it, or nothing if it needed its finalizer first and must be read again. */
    Optional<RingRiftCluster> record(Observation observed, Plan plan, Context<RingRiftCluster> context)
            throws StaleException {
        RingRiftCluster cluster = observed.cluster();
        if (injector.keep(cluster, observed.workload())) {
            return Optional.empty();
        }
        List<Transition> news = new ArrayList<>(Transitions.of(plan.decision()));
        news.addAll(plan.drill().events());
        if (StatusReport.tellsOnly(plan.status(), cluster.getStatus())) {
            news.forEach(transition -> statuses.events().publish(cluster, transition));
            return Optional.of(cluster);
        }
        return Optional.of(statuses.write(cluster, plan.status(), news, context));
    }
}
