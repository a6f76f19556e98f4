package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentDocument;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.secrets.ClusterSecrets;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.workload.io.PodPatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One look at a resource whose spec is refused. Pods and their configuration stay as they are, but a mistake may stand for days while leaders change and
 * nodes are drained: the leader is followed, the disruption budget and the certificates are kept, and lost state is told. Lives as long as the look.
 */
final class Upkeep {
    private final Tools tools;
    private final RingRiftCluster cluster;
    private final Context<RingRiftCluster> context;
    private final ResourceID id;
    private final Instant now;

    Upkeep(Tools tools, RingRiftCluster cluster, Context<RingRiftCluster> context) {
        this.tools = tools;
        this.cluster = cluster;
        this.context = context;
        this.id = ResourceID.fromResource(cluster);
        this.now = tools.clock().instant();
    }

    /**
     * Returns when to look again though nothing has happened.
     *
     * @param problems why the spec is refused
     * @param foreign the workload that the resource refers to, if it does
     */
    Optional<Duration> run(List<String> problems, Optional<StatefulSet> foreign) throws StaleException {
        RingRiftCluster refused =
                tools.statuses().write(cluster, StatusReport.refused(cluster, problems, now), context);
        Optional<ClusterModel> running = running(foreign);
        return running.isEmpty() ? Optional.empty() : keep(running.get(), refused);
    }

    /** With the members and voters that there are, not those that the refused spec asks for. Empty: nothing has run yet. */
    private Optional<ClusterModel> running(Optional<StatefulSet> foreign) {
        RingRiftClusterStatus status = cluster.knownStatus();
        if (cluster.getSpec() == null || status.stage() == null || status.rollout() == null) {
            return Optional.empty();
        }
        return foreign.or(() -> tools.objects()
                        .live(context, StatefulSet.class, cluster.getMetadata().getName()))
                .map(workload -> ClusterModel.of(
                                ForeignWorkload.sized(cluster, Optional.of(workload)),
                                tools.observer().agentImage(cluster, context))
                        .on(tools.platform().get())
                        .withVoters(status.rollout().voters()));
    }

    private Optional<Duration> keep(ClusterModel model, RingRiftCluster refused) throws StaleException {
        Optional<Map<String, AgentReply>> replies = tools.agents().replies(id);
        ClusterObservation seen = ClusterObserver.observe(model, replies.orElse(Map.of()), context);
        tools.drainer()
                .drain(id, seen, model.spec().ports().http())
                .ifPresent(news -> tools.events().publish(refused, news));
        boolean kept = keepObjects(
                model,
                seen,
                replies.map(asked -> Electorates.of(model, refused.getStatus().stage(), seen, Set.of())));
        if (replies.isEmpty()) {
            return Optional.empty();
        }
        boolean patched = tools.podPatcher()
                .patch(model.namespace(), PodPatch.labels(seen, StatusReport.leaderless(refused.getStatus(), now)))
                .isEmpty();
        tools.statuses()
                .write(refused, StatusReport.observed(refused, tools.agents().written(refused), seen, now), context);
        return seen.leader().isPresent() && patched && kept ? Optional.empty() : Optional.of(PodPatch.BETWEEN_LEADERS);
    }

    /** Whether all are as they should be. */
    private boolean keepObjects(ClusterModel model, ClusterObservation seen, Optional<Electorate> electorate) {
        Map<String, Secret> stored = tools.objects().secrets(model).get();
        ClusterSecrets secrets = tools.secrets(cluster, model, stored, seen, now);
        Optional<Electorate> guarded = electorate.map(known -> tools.budgets().guard(model, known, context));
        List<Obstacle> obstacles =
                tools.objects().apply(model, DesiredObjects.upkeep(model, guarded, secrets), stored, context);
        tools.announce(cluster, secrets, obstacles);
        Map<String, AgentDocument> nothingNew = model.members().stream()
                .collect(Collectors.toMap(member -> member, member -> AgentDocument.credentialOnly(secrets.token())));
        tools.agents().underWay(id, false);
        tools.agents()
                .follow(
                        id,
                        ClusterObserver.endpoints(model, seen, secrets),
                        secrets.authorityCertificate(),
                        nothingNew);
        return obstacles.isEmpty();
    }
}
