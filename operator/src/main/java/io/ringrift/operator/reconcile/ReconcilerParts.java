package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.metrics.ClusterMetrics;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.rollout.hooks.Hooks;
import io.ringrift.operator.status.io.FormerClusters;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * What the reconciler works with.
 *
 * @param metrics what the operator exports of its clusters
 * @param hooks what users have the operator call
 * @param agentImage the agent that new clusters get
 * @param platform where it runs; an exception: not known yet
 * @param formerClusters what deleted clusters leave to the next ones of their names
 * @param clock wall-clock time, for what status shows and for certificates
 */
public record ReconcilerParts(
        KubernetesClient client,
        AgentSync agents,
        ClusterMetrics metrics,
        Hooks hooks,
        String agentImage,
        Supplier<Platform> platform,
        FormerClusters formerClusters,
        InstantSource clock) {}
