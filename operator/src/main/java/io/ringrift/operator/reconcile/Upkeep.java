package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.io.StatusRecorder;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.suspension.StateCopies;
import io.ringrift.operator.work.io.WorkGuard;
import io.ringrift.operator.workload.io.PodPatch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Looks after a resource whose spec is refused. Pods and their configuration stay as they are. But a mistake may stand
 * for days while leaders change and nodes are drained, so the leader's label, the disruption budget, the
 * certificates and the protection of work are kept current, and lost state is reported. Thread-safe.
 */
final class Upkeep {
    private final ClusterObserver observer;
    private final LeaderActor leader;
    private final ObjectActor objects;
    private final WorkGuard work;
    private final StatusRecorder statuses;
    private final AgentSync agents;
    private final InstantSource clock;

    Upkeep(
            ClusterObserver observer,
            LeaderActor leader,
            ObjectActor objects,
            WorkGuard work,
            StatusRecorder statuses,
            AgentSync agents,
            InstantSource clock) {
        this.observer = observer;
        this.leader = leader;
        this.objects = objects;
        this.work = work;
        this.statuses = statuses;
        this.agents = agents;
        this.clock = clock;
    }

    /**
     * Returns when to run again if no event comes first.
     *
     * @param problems why the spec is refused
     * @param foreign the workload that the resource refers to, if it does
     */
    Optional<Duration> run(
            RingRiftCluster cluster,
            List<String> problems,
            Optional<StatefulSet> foreign,
            Context<RingRiftCluster> context)
            throws StaleException {
        Instant now = clock.instant();
        RingRiftCluster refused = statuses.write(cluster, StatusReport.refused(cluster, problems, now), context);
        Optional<ClusterModel> running = observer.running(cluster, foreign, context);
        return running.isEmpty() ? Optional.empty() : maintain(refused, running.get(), now, context);
    }

    private Optional<Duration> maintain(
            RingRiftCluster recorded, ClusterModel model, Instant now, Context<RingRiftCluster> context)
            throws StaleException {
        boolean complete = observer.isComplete(model);
        List<Pod> pods = ClusterObserver.pods(context);
        ClusterObservation seen = observer.members(model, pods);
        RingRiftCluster refused = complete
                ? statuses.write(recorded, StateCopies.follow(recorded.getStatus(), pods, seen, now), context)
                : recorded;
        RingRiftClusterStatus status = refused.getStatus();
        // A refused spec has not reached the agents, so its shadow copies nothing.
        DrainHold hold = DrainHold.keeping(Set.copyOf(StateCopies.atRisk(refused, status)), model.members());

        leader.drainIfLeaving(refused, seen);
        Optional<Electorate> electorate =
                complete ? Optional.of(Electorates.of(model, status.stage(), seen, Set.of())) : Optional.empty();
        boolean applied = objects.maintain(refused, model, seen, electorate, hold, now, context);
        work.release(model, status);
        if (!complete) {
            return Optional.empty();
        }
        boolean labelled = leader.moveLabel(model, seen, StatusReport.leaderless(status, now));
        boolean annotated =
                work.protect(model, status, status.stage(), pods).recheck().isEmpty();

        statuses.write(refused, StatusReport.observed(refused, agents.written(refused), seen, now), context);
        boolean settled = seen.leader().isPresent() && labelled && annotated && applied;
        return settled ? Optional.empty() : Optional.of(PodPatch.BETWEEN_LEADERS);
    }
}
