package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.budget.io.BudgetGuards;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.events.PodFailures;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.ResourceWrites;
import io.ringrift.operator.metrics.ClusterMetrics;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.io.LeaderDrainer;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.podupdate.io.VoterMoves;
import io.ringrift.operator.rollout.hooks.Hooks;
import io.ringrift.operator.secrets.ClusterSecrets;
import io.ringrift.operator.secrets.GossipAnnotation;
import io.ringrift.operator.secrets.KnownCertificates;
import io.ringrift.operator.status.io.FormerClusters;
import io.ringrift.operator.status.io.StatusRecorder;
import io.ringrift.operator.status.io.StatusWriter;
import io.ringrift.operator.storage.io.StorageCorrector;
import io.ringrift.operator.workload.io.PodMonitors;
import io.ringrift.operator.workload.io.PodPatcher;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** What every {@link Reconciliation} works with; made once. All of it may be used from any thread. */
record Tools(
        KubernetesClient client,
        Supplier<Platform> platform,
        AgentSync agents,
        ClusterMetrics metrics,
        Hooks hooks,
        InstantSource clock,
        ClusterObjects objects,
        BudgetGuards budgets,
        ClusterObserver observer,
        PodMonitors podMonitors,
        PodPatcher podPatcher,
        PodRoller podRoller,
        VoterMoves voterMoves,
        StorageCorrector storage,
        LeaderDrainer drainer,
        SidecarInjector injector,
        ResourceWrites annotationWrites,
        StatusRecorder statuses,
        EventRecorder events,
        PodFailures failures,
        KnownCertificates knownCertificates,
        FormerClusters formerClusters,
        SecureRandom random) {

    static Tools of(ReconcilerParts parts) {
        var objects = new ClusterObjects(parts.client(), parts.clock());
        var events = new EventRecorder(parts.client(), parts.clock(), parts.hooks()::tell);
        return new Tools(
                parts.client(),
                parts.platform(),
                parts.agents(),
                parts.metrics(),
                parts.hooks(),
                parts.clock(),
                objects,
                new BudgetGuards(parts.client()),
                new ClusterObserver(objects, parts.agentImage()),
                new PodMonitors(parts.client(), parts.clock()),
                new PodPatcher(parts.client(), parts.clock()),
                new PodRoller(parts.client(), parts.agents(), parts.clock()),
                new VoterMoves(parts.client(), parts.clock()),
                new StorageCorrector(parts.client(), parts.clock()),
                new LeaderDrainer(parts.agents(), parts.clock()),
                new SidecarInjector(parts.client(), parts.clock()),
                new ResourceWrites(parts.client(), parts.clock()),
                new StatusRecorder(
                        new StatusWriter(parts.client(), ObjectApplier.FIELD_MANAGER, parts.clock()),
                        events,
                        parts.metrics(),
                        parts.formerClusters(),
                        parts.clock()),
                events,
                new PodFailures(parts.client(), parts.clock()),
                new KnownCertificates(),
                parts.formerClusters(),
                new SecureRandom());
    }

    /** What a cluster's Secrets are to hold now. */
    ClusterSecrets secrets(
            RingRiftCluster cluster,
            ClusterModel model,
            Map<String, Secret> stored,
            ClusterObservation seen,
            Instant now) {
        return ClusterSecrets.decide(
                model, stored, GossipAnnotation.occasion(cluster, model, seen), knownCertificates, now, random);
    }

    /** Tells of what was made or replaced in them, unless the API server has refused it. */
    void announce(RingRiftCluster cluster, ClusterSecrets secrets, List<Obstacle> obstacles) {
        if (obstacles.stream().anyMatch(obstacle -> obstacle.kind().equals("Secret") && obstacle.isRefused())) {
            return;
        }
        secrets.changes().forEach(change -> events().publish(cluster, new Transition(false, "SecretChanged", change)));
    }
}
