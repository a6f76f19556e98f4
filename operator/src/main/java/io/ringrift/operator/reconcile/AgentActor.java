package io.ringrift.operator.reconcile;

import io.ringrift.operator.agents.AgentDocument;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import io.ringrift.operator.secrets.ClusterSecrets;
import java.util.IdentityHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Tells the agents' client whom to poll and which configuration to push. The ConfigMap reaches all other agents. */
final class AgentActor {
    private final AgentSync agents;

    AgentActor(AgentSync agents) {
        this.agents = agents;
    }

    /** Polls the agents often while gates judge a change by their reports, or a rolling update moves the copies of the state. */
    void pace(Observation observed, Plan plan) {
        boolean copying = plan.disruptions().model().spec().consensus().shadow()
                && !observed.model().spec().consensus().shadow();
        agents.underWay(
                observed.id(),
                plan.decision().phase().isJudged() || copying,
                plan.decision().awaitsAgents());
    }

    void push(Observation observed, RuntimeDocuments documents, ClusterSecrets secrets) {
        // Documents stay in memory as long as the cluster, so members with the same configuration share one.
        var shared = new IdentityHashMap<RuntimeConfig, AgentDocument>();
        follow(
                observed.model(),
                observed.seen(),
                secrets,
                member -> shared.computeIfAbsent(
                        documents.of(member),
                        config -> new AgentDocument(secrets.tokenToSend(), config.generation(), config.keys())));
        if (!observed.complete() && isUrgent(observed)) {
            agents.prefer(observed.id());
        }
    }

    /** Goes on polling the agents, and leaves their configuration as it is. */
    void pollOnly(ClusterModel model, ClusterObservation seen, ClusterSecrets secrets) {
        agents.underWay(ClusterObserver.id(model), false, false);
        follow(model, seen, secrets, member -> AgentDocument.credentialOnly(secrets.tokenToSend()));
    }

    private void follow(
            ClusterModel model,
            ClusterObservation seen,
            ClusterSecrets secrets,
            Function<String, AgentDocument> document) {
        agents.follow(
                ClusterObserver.id(model),
                ClusterObserver.endpoints(model, seen, secrets),
                seen.unreadyPods(),
                secrets.authorityCertificate(),
                model.members().stream().collect(Collectors.toMap(member -> member, document)));
    }

    /** The stage is to change, or the leader is gone. */
    private static boolean isUrgent(Observation observed) {
        return !observed.model()
                        .spec()
                        .stage()
                        .equals(observed.cluster().knownStatus().stage())
                || observed.seen().pods().values().stream().noneMatch(pod -> pod.leads() && !pod.leaving());
    }
}
