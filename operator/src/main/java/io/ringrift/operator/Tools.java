package io.ringrift.operator;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.apply.ClusterObjects;
import io.ringrift.operator.apply.LeaderDrainer;
import io.ringrift.operator.apply.ObjectApplier;
import io.ringrift.operator.apply.PodMonitors;
import io.ringrift.operator.apply.PodPatcher;
import io.ringrift.operator.apply.PodRoller;
import io.ringrift.operator.apply.ResourceWrites;
import io.ringrift.operator.apply.SidecarInjector;
import io.ringrift.operator.apply.StatusWriter;
import io.ringrift.operator.apply.StorageCorrector;
import io.ringrift.operator.apply.VoterMoves;
import io.ringrift.operator.desired.ClusterModel;
import io.ringrift.operator.desired.ClusterSecrets;
import io.ringrift.operator.desired.KnownCertificates;
import io.ringrift.operator.desired.Obstacle;
import io.ringrift.operator.desired.Platform;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.events.PodFailures;
import io.ringrift.operator.hooks.Hooks;
import io.ringrift.operator.observe.AgentSync;
import io.ringrift.operator.observe.ClusterObservation;
import io.ringrift.operator.status.Transition;
import io.ringrift.operator.telemetry.ClusterMetrics;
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
        Statuses statuses,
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
                new Statuses(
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
