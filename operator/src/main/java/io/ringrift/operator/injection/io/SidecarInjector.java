package io.ringrift.operator.injection.io;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.injection.AgentRemoval;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.ForeignWorkload.State;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.ResourceWrites;
import io.ringrift.operator.kube.UnansweredException;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Puts the agent into workloads that somebody else owns, and takes it out again, by server-side apply under a field manager that does
 * nothing else: the API server itself knows what is ours. May be called from any thread.
 */
public final class SidecarInjector {
    /** Owns what was put into workloads of others, and the finalizer. */
    static final String FIELD_MANAGER = "ringrift-injector";

    /** Kubernetes' own finalizer, which stays until the garbage collector has orphaned the resource's objects. */
    private static final String ORPHANING = "orphan";

    private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final OneTry patches;
    private final ObjectWrites writes;
    private final ResourceWrites finalizerWrites;
    private final StuckPodEvictor evictor;
    private final PatchContext apply;

    /** @param client with the rights to get and patch StatefulSets, to patch RingRiftClusters, and to list and evict pods */
    public SidecarInjector(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.patches = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock, LOOK_AGAIN);
        this.finalizerWrites = new ResourceWrites(client, clock);
        this.evictor = new StuckPodEvictor(client, clock);
        this.apply = new PatchContext.Builder()
                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                .withFieldManager(FIELD_MANAGER)
                .withForce(true)
                .build();
    }

    /** The workload that the resource names, as it is stored; empty where it names none, or there is none. */
    public Optional<StatefulSet> workload(RingRiftCluster cluster) {
        return cluster.getSpec() == null || cluster.getSpec().workloadRef() == null
                ? Optional.empty()
                : Optional.ofNullable(client.apps()
                        .statefulSets()
                        .inNamespace(cluster.getMetadata().getNamespace())
                        .withName(cluster.getSpec().workloadRef().name())
                        .get());
    }

    /**
     * Before the agent goes in: from now on the resource is kept when it is deleted, until {@link #release}.
     *
     * @return whether the resource had to be changed for that, or has changed meanwhile, so that another version of it is on the way
     */
    public boolean keep(RingRiftCluster cluster, Optional<State> workload) {
        boolean needed = workload.filter(State.Invited.class::isInstance).isPresent() && !isKept(cluster);
        if (needed) {
            List<String> finalizers = new ArrayList<>(cluster.getMetadata().getFinalizers());
            finalizers.add(ForeignWorkload.FINALIZER);
            try {
                finalizers(cluster, finalizers);
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
            }
        }
        return needed;
    }

    /**
     * Takes the agent out of the workload, and lets the resource go once no pod has it. Returns why it must stay.
     *
     * <p>After a delete with {@code --cascade=orphan} the agent stays, because what it mounts stays too.
     *
     * @param news is told what becomes of {@link StuckPods}
     * @throws UnansweredException if that is not known yet
     */
    public Optional<Transition> release(RingRiftCluster cluster, Consumer<Transition> news) {
        if (cluster.getMetadata().getFinalizers().contains(ORPHANING)) {
            throw new UnansweredException();
        }
        Optional<Transition> waits = workload(cluster)
                .filter(found -> !found.isMarkedForDeletion() && !isOrphaned(cluster))
                .flatMap(found -> takeOut(cluster, found, news));
        if (waits.isEmpty()) {
            finalizers(
                    cluster,
                    cluster.getMetadata().getFinalizers().stream()
                            .filter(finalizer -> !finalizer.equals(ForeignWorkload.FINALIZER))
                            .toList());
        }
        return waits;
    }

    private boolean isOrphaned(RingRiftCluster cluster) {
        String name = cluster.getMetadata().getName();
        ConfigMap runtime = client.configMaps()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(ClusterModel.runtimeConfigMap(name))
                .get();
        return runtime != null
                && Labels.cluster(runtime.getMetadata()).filter(name::equals).isPresent()
                && runtime.getMetadata().getOwnerReferences().isEmpty();
    }

    private Optional<Transition> takeOut(RingRiftCluster cluster, StatefulSet workload, Consumer<Transition> news) {
        String name = cluster.getMetadata().getName();
        Optional<Injection> removal = Injection.removal(name, workload);
        if (removal.isPresent()) {
            // The pods are judged by the next call, which reads the changed workload.
            Obstacle refusal = apply(removal.get())
                    .filter(obstacle -> !obstacle.isUnanswered())
                    .orElseThrow(UnansweredException::new);
            return Optional.of(AgentRemoval.blocked(refusal.words()));
        }
        List<Pod> pods = client.pods()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withLabelSelector(workload.getSpec().getSelector())
                .list()
                .getItems();
        var remaining = new AgentRemoval(name, workload, pods);
        return evictStuck(ResourceID.fromResource(cluster), StuckPods.of(workload, remaining.withAgent()), news)
                .map(AgentRemoval::blocked)
                .or(remaining::waitsFor);
    }

    /** Evicts the pods that were never ready. Returns what is left to the workload's owner, as a sentence. */
    public Optional<String> evictStuck(ResourceID cluster, StuckPods stuck, Consumer<Transition> news) {
        return evictor.evict(cluster, stuck, news);
    }

    /** When to look at a workload again that is not watched because it has no agent yet. */
    public static Optional<Duration> recheck(Optional<State> workload) {
        return workload.filter(State.NotPossible.class::isInstance).map(state -> LOOK_AGAIN);
    }

    /** Whether the resource stays, when it is deleted, until {@link #release}. */
    public static boolean isKept(RingRiftCluster cluster) {
        return cluster.getMetadata().getFinalizers().contains(ForeignWorkload.FINALIZER);
    }

    /** Returns why the change was not made. The partition is raised before the template changes, and restored after it. */
    public Optional<Obstacle> apply(Injection change) {
        return change.partition().isPresent()
                ? setPartition(change).or(() -> applyTemplate(change))
                : applyTemplate(change).or(() -> setPartition(change));
    }

    private Optional<Obstacle> setPartition(Injection change) {
        StatefulSet workload = change.workload();
        return change.partitionPatch()
                .map(Json::encode)
                .flatMap(patch -> writes.send(
                        workload,
                        () -> patches.call(
                                once -> once.resource(workload).patch(PatchContext.of(PatchType.JSON_MERGE), patch))));
    }

    /** The API server refuses a removal if the owner's containers use what came with the agent, such as its volumes. */
    private Optional<Obstacle> applyTemplate(Injection change) {
        return change.template()
                .flatMap(wanted -> writes.send(
                                wanted,
                                () -> patches.call(once -> once.resource(wanted).patch(apply, wanted)))
                        .map(obstacle -> wanted.getSpec() == null
                                ? obstacle.prefaced("The agent cannot be removed from StatefulSet " + obstacle.name())
                                : obstacle));
    }

    /**
     * Not by server-side apply, which takes away only what the same manager has put there: a resource that was made from saved YAML brings the
     * finalizer as its author's.
     */
    private void finalizers(RingRiftCluster cluster, List<String> finalizers) {
        JsonObject metadata = new JsonObject()
                .put("resourceVersion", cluster.getMetadata().getResourceVersion())
                .put("finalizers", new JsonArray(finalizers));
        try {
            finalizerWrites.write(
                    cluster,
                    once -> once.resource(cluster)
                            .patch(
                                    PatchContext.of(PatchType.JSON_MERGE),
                                    new JsonObject().put("metadata", metadata).encode()));
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
    }
}
