package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.agents.QueueClient;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.MemberStates;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.Admission;
import io.ringrift.operator.pool.LossDetector;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import io.ringrift.operator.suspension.SuspendedQueue;
import io.ringrift.operator.validation.AcceptedSpec;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects what a pass over one pool needs to know. Used by the pool's thread alone. */
final class PoolObserver {
    /** An expected pod that the watch has not shown after this time is looked up. */
    private static final Duration WATCH_LAG = Duration.ofSeconds(30);

    private static final Duration LIST_BUDGETS = Duration.ofSeconds(2);

    /** The list of members grows with the pool, so a large pool reads it less often. */
    private static final Duration READ_MEMBERS = Duration.ofSeconds(1);

    private static final Duration READ_MEMBERS_PER_POD = Duration.ofMillis(2);

    private final KubernetesClient client;
    private final AgentSync agents;
    private final ClusterCaches caches;
    private final Supplier<NodeView> nodes;
    private final PoolWatch watch;
    private final InstantSource clock;
    private final LossDetector losses = new LossDetector();
    private long configuration;
    private List<PodDisruptionBudget> budgets = List.of();
    private Instant budgetsListed = Instant.MIN;
    private Optional<MemberStates> members = Optional.empty();
    private Instant membersRead = Instant.MIN;

    PoolObserver(
            KubernetesClient client,
            AgentSync agents,
            ClusterCaches caches,
            Supplier<NodeView> nodes,
            PoolWatch watch,
            InstantSource clock) {
        this.client = client;
        this.agents = agents;
        this.caches = caches;
        this.nodes = nodes;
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

    List<NetworkPolicy> policies(RingRiftCluster cluster) {
        return caches.policies().around(cluster, client);
    }

    /** A missing cluster costs the pool its pods, so a cache that is still filling is not taken at its word. */
    Optional<RingRiftCluster> cluster(RingRiftPool pool, boolean hasPods) {
        return pool.clusterName()
                .flatMap(name -> caches.clusters()
                        .get(new ResourceID(name, namespace(pool)))
                        .or(() -> Optional.ofNullable(
                                hasPods
                                        ? client.resources(RingRiftCluster.class)
                                                .inNamespace(namespace(pool))
                                                .withName(name)
                                                .get()
                                        : null)))
                .map(stored ->
                        AcceptedSpec.of(stored).spec().map(stored::withSpec).orElse(stored));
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

    /** Reads the queue, the nodes and the budgets, and marks the pods that are lost. */
    PoolView view(RingRiftPool pool, Optional<RingRiftCluster> cluster, List<String> workTypes, List<PoolPod> pods) {
        QueueObservation queue = cluster.map(known -> SuspendedQueue.orElse(
                        known.knownStatus(),
                        pods.stream().collect(Collectors.toMap(PoolPod::name, PoolPod::created)),
                        () -> queue(known, workTypes, !pods.isEmpty())))
                .orElseGet(QueueObservation.Off::new);
        NodeView seenNodes = nodes.get();
        boolean pinned = Optional.ofNullable(pool.getSpec())
                .map(RingRiftPoolSpec::template)
                .map(PodTemplateSpec::getSpec)
                .map(PodSpec::getNodeName)
                .isPresent();
        var evidence =
                new LossDetector.Evidence(cluster.flatMap(known -> members(known, pods)), queue, seenNodes, pinned);
        if (clock.instant().isAfter(budgetsListed.plus(LIST_BUDGETS))) {
            budgets = caches.budgetsIn(namespace(pool));
            budgetsListed = clock.instant();
        }
        return new PoolView(pool, cluster, losses.judge(pods, evidence, clock.instant()), queue, seenNodes, budgets);
    }

    private Optional<MemberStates> members(RingRiftCluster cluster, List<PoolPod> pods) {
        if (pods.stream().allMatch(PoolPod::lost)) {
            return Optional.empty();
        }
        Duration period = READ_MEMBERS_PER_POD
                .multipliedBy(pods.size())
                .plus(losses.hasSuspects() ? Duration.ZERO : READ_MEMBERS);
        if (clock.instant().isAfter(membersRead.plus(period))) {
            members = ask(cluster, QueueClient::members)
                    .thenApply(Optional::of)
                    .exceptionally(unknown -> Optional.empty())
                    .join();
            membersRead = clock.instant();
        }
        return members;
    }

    private QueueObservation queue(RingRiftCluster cluster, List<String> workTypes, boolean hasPods) {
        if (!mayHaveQueue(cluster)) {
            return new QueueObservation.Off();
        }
        if (awaitsRestore(cluster)) {
            return new QueueObservation.Unreadable("it waits until a backup is restored");
        }
        try {
            // The agents refuse to count a lost queue. It has no work, and must not hold up a release of the pool.
            boolean lost = cluster.knownStatus().lacksLostState();
            return ask(cluster, queue -> lost ? queue.nodes(Demand.NONE) : queue.load(workTypes, hasPods))
                    .join();
        } catch (CompletionException failure) {
            return new QueueObservation.Unreadable(failure.getCause().getMessage());
        }
    }

    /** A lost queue is not read, so only this keeps a pool from shrinking while the backup is on its way. */
    private boolean awaitsRestore(RingRiftCluster cluster) {
        return agents.replies(ResourceID.fromResource(cluster)).orElse(Map.of()).values().stream()
                .anyMatch(reply -> reply instanceof AgentReply.Reported(AgentReport report)
                        && report.leadsByRaft()
                        && report.raft()
                                .filter(AgentReport.RaftPeer::awaitsRestore)
                                .isPresent());
    }

    private <T> CompletableFuture<T> ask(RingRiftCluster cluster, Function<QueueClient, Future<T>> request) {
        return agents.atQueue(ResourceID.fromResource(cluster), clock.instant(), request)
                .toCompletableFuture();
    }

    /** While the stage changes, the agents are asked. */
    private static boolean mayHaveQueue(RingRiftCluster cluster) {
        RingRiftClusterSpec spec = cluster.getSpec();
        return spec == null
                || Stream.of(spec.stage(), cluster.knownStatus().stage())
                        .filter(Objects::nonNull)
                        .map(stage -> spec.modesAt(Math.clamp(stage, 0, Modes.LAST_STAGE)))
                        .anyMatch(modes -> modes.raftDecides());
    }

    private static String namespace(RingRiftPool pool) {
        return pool.getMetadata().getNamespace();
    }
}
