package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.Cache;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.QueueLoad;
import io.ringrift.operator.pool.Admission;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Collects what a pass over one pool needs to know. Used by the pool's thread alone. */
final class PoolObserver {
    /** An expected pod that the watch has not shown after this time is looked up. */
    private static final Duration WATCH_LAG = Duration.ofSeconds(30);

    private final KubernetesClient client;
    private final AgentSync agents;
    private final Cache<RingRiftCluster> clusters;
    private final PoolWatch watch;
    private final InstantSource clock;
    private long configuration;

    PoolObserver(
            KubernetesClient client,
            AgentSync agents,
            Cache<RingRiftCluster> clusters,
            PoolWatch watch,
            InstantSource clock) {
        this.client = client;
        this.agents = agents;
        this.clusters = clusters;
        this.watch = watch;
        this.clock = clock;
    }

    List<PoolPod> pods(RingRiftPool pool) {
        ResourceID id = ResourceID.fromResource(pool);
        Instant late = clock.instant().minus(WATCH_LAG);
        watch.pods().pods(id).stream()
                .filter(pod ->
                        pod.state() == PoolPod.State.EXPECTED && pod.created().isBefore(late))
                .map(PoolPod::name)
                .filter(name -> client.pods()
                                .inNamespace(namespace(pool))
                                .withName(name)
                                .get()
                        == null)
                .forEach(name -> watch.pods().unexpect(id, name));
        return watch.pods().pods(id);
    }

    /** A missing cluster costs the pool its pods, so a cache that is still filling is not taken at its word. */
    Optional<RingRiftCluster> cluster(RingRiftPool pool, boolean hasPods) {
        return pool.clusterName()
                .flatMap(name -> clusters.get(new ResourceID(name, namespace(pool)))
                        .or(() -> Optional.ofNullable(
                                hasPods
                                        ? client.resources(RingRiftCluster.class)
                                                .inNamespace(namespace(pool))
                                                .withName(name)
                                                .get()
                                        : null)));
    }

    Admission admission(RingRiftPool pool, Optional<RingRiftCluster> cluster) {
        return Admission.of(
                pool,
                watch.poolsIn(namespace(pool)),
                cluster,
                cluster.map(ResourceID::fromResource).flatMap(agents::replies));
    }

    /**
     * The generation that the cluster's ConfigMap has for pool members, who are never canaries; 0 if there is none. The
     * status names a new generation first, so the ConfigMap is read only while the two differ.
     */
    long configuration(RingRiftCluster cluster) {
        RolloutStatus rollout = cluster.knownStatus().rollout();
        if (rollout != null && !Objects.equals(rollout.generation(), configuration)) {
            ConfigMap mounted = client.configMaps()
                    .inNamespace(cluster.getMetadata().getNamespace())
                    .withName(
                            ClusterModel.runtimeConfigMap(cluster.getMetadata().getName()))
                    .get();
            configuration = mounted == null
                    ? 0
                    : RuntimeDocuments.read(mounted).getFirst().generation();
        }
        return configuration;
    }

    QueueLoad queue(RingRiftCluster cluster, List<String> workTypes, boolean hasPods) {
        if (!mayHaveQueue(cluster)) {
            return new QueueLoad.Off();
        }
        try {
            Instant now = clock.instant();
            return agents.atQueue(ResourceID.fromResource(cluster), queue -> queue.load(workTypes, hasPods, now))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException failure) {
            return new QueueLoad.Unreadable(failure.getCause().getMessage());
        }
    }

    /** While the stage changes, the agents are asked. */
    private static boolean mayHaveQueue(RingRiftCluster cluster) {
        RingRiftClusterSpec spec = cluster.getSpec();
        return spec == null
                || Stream.of(spec.stage(), cluster.knownStatus().stage())
                        .filter(Objects::nonNull)
                        .map(stage -> spec.modesAt(Math.clamp(stage, 0, Modes.LAST_STAGE)))
                        .anyMatch(modes -> modes.consensus() != ConsensusMode.BULLY);
    }

    private static String namespace(RingRiftPool pool) {
        return pool.getMetadata().getNamespace();
    }
}
