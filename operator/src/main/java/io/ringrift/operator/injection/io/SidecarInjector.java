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
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.ForeignWorkload.State;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.ResourceWrites;
import io.ringrift.operator.kube.UnansweredException;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Puts the agent into workloads that somebody else owns, and takes it out again, by server-side apply under a field manager that does
 * nothing else: the API server itself knows what is ours. May be called from any thread.
 */
public final class SidecarInjector {
    /** Owns what was put into workloads of others, and the finalizer. */
    static final String FIELD_MANAGER = "ringrift-injector";

    /** Keeps a resource until its agent is out of the workload: the volumes that the sidecar mounts go with the resource. */
    static final String FINALIZER = RingRiftCluster.GROUP + "/workload";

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
            finalizers.add(FINALIZER);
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
     * Takes the agent out of the workload and lets the resource go. Returns why it could not be taken out; empty: the resource may go.
     *
     * <p>After a delete with {@code --cascade=orphan} the agent stays, because what it mounts stays too.
     *
     * @param patient whether to wait until the workload's controller has seen the change
     * @param news is told what becomes of {@link StuckPods}
     * @throws UnansweredException if that is not known yet
     */
    public Optional<String> release(RingRiftCluster cluster, boolean patient, Consumer<Transition> news) {
        if (cluster.getMetadata().getFinalizers().contains(ORPHANING)) {
            throw new UnansweredException();
        }
        boolean takesOut = isKept(cluster) && !isOrphaned(cluster);
        Optional<Obstacle> refused = takesOut ? takeOut(cluster) : Optional.empty();
        if (refused.filter(Obstacle::isUnanswered).isPresent()) {
            throw new UnansweredException();
        }
        if (isKept(cluster) && refused.isEmpty()) {
            workload(cluster).filter(any -> takesOut).ifPresent(found -> leaveNoneStuck(cluster, found, patient, news));
            finalizers(
                    cluster,
                    cluster.getMetadata().getFinalizers().stream()
                            .filter(finalizer -> !finalizer.equals(FINALIZER))
                            .toList());
        }
        return refused.map(Obstacle::words);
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

    /** Nobody looks at them once the resource is gone. One that cannot be evicted does not keep it. */
    private void leaveNoneStuck(
            RingRiftCluster cluster, StatefulSet workload, boolean patient, Consumer<Transition> news) {
        List<Pod> pods = client.pods()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withLabel(Labels.CLUSTER, cluster.getMetadata().getName())
                .list()
                .getItems();
        StuckPods stuck = StuckPods.of(workload, pods.stream());
        if (stuck.undecided() && patient) {
            throw new UnansweredException();
        }
        evictor.evict(ResourceID.fromResource(cluster), stuck, news)
                .ifPresent(words -> news.accept(new Transition(true, "WorkloadKeepsAgent", words)));
    }

    /** Has the template reach {@link StuckPods} among the cluster's. Returns what is left to the workload's owner, as a sentence. */
    public Optional<String> evictStuck(
            RingRiftCluster cluster, StatefulSet workload, Stream<Pod> pods, Consumer<Transition> news) {
        // Without the finalizer the owner has never agreed.
        return isKept(cluster)
                ? evictor.evict(ResourceID.fromResource(cluster), StuckPods.of(workload, pods), news)
                : Optional.empty();
    }

    /** When to look at a workload again that is not watched because it has no agent yet. */
    public static Optional<Duration> recheck(Optional<State> workload) {
        return workload.filter(State.NotPossible.class::isInstance).map(state -> LOOK_AGAIN);
    }

    /** Whether the resource stays, when it is deleted, until {@link #release}. */
    public static boolean isKept(RingRiftCluster cluster) {
        return cluster.getMetadata().getFinalizers().contains(FINALIZER);
    }

    /**
     * Puts the agent in where the owner has agreed, and takes it out where that no longer holds.
     *
     * @return why that is not done
     */
    public Optional<Obstacle> reconcile(ClusterModel model, RingRiftCluster cluster, Optional<State> state) {
        return state.flatMap(known -> reconcile(model, cluster, known));
    }

    private Optional<Obstacle> reconcile(ClusterModel model, RingRiftCluster cluster, State state) {
        return switch (state) {
            case State.NotPossible notPossible -> takeOut(cluster);
            case State.Invited(StatefulSet workload) ->
                ForeignWorkload.isApplied(model, workload)
                        ? Optional.empty()
                        : patch(ForeignWorkload.withAgent(model, workload));
        };
    }

    private Optional<Obstacle> patch(StatefulSet wanted) {
        return writes.send(
                wanted, () -> patches.call(once -> once.resource(wanted).patch(apply, wanted)));
    }

    /** The API server refuses it where the owner's containers use what came with the agent, such as its volumes. */
    private Optional<Obstacle> takeOut(RingRiftCluster cluster) {
        return workload(cluster)
                .filter(found ->
                        ForeignWorkload.hasAgentOf(cluster.getMetadata().getName(), found))
                .flatMap(found -> patch(ForeignWorkload.without(found)))
                .map(obstacle -> obstacle.prefaced("The agent cannot be removed from StatefulSet " + obstacle.name()));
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
