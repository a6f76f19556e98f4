package io.ringrift.operator.injection.io;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.admission.io.PodDryRun;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.injection.AgentRemoval;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.ForeignWorkload.State;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.injection.UnknownStrategy;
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

/**
 * Puts the agent into workloads that somebody else owns, and takes it out again. May be called from any thread.
 */
public final class SidecarInjector {
    /** Kubernetes' own finalizer, which stays until the garbage collector has orphaned the resource's objects. */
    private static final String ORPHANING = "orphan";

    private static final Duration LOOK_AGAIN = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final OneTry patches;
    private final ObjectWrites writes;
    private final ResourceWrites finalizerWrites;
    private final StuckPodEvictor evictor;
    private final PodDryRun podDryRun;

    /** @param client with the rights to get and patch StatefulSets, to patch RingRiftClusters, and to list and evict pods */
    public SidecarInjector(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.patches = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock, LOOK_AGAIN);
        this.finalizerWrites = new ResourceWrites(client, clock);
        this.evictor = new StuckPodEvictor(client, clock);
        this.podDryRun = new PodDryRun(patches);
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

    /** The ConfigMap alone proves nothing: on OpenShift, a restored one never gets its owner back. */
    private boolean isOrphaned(RingRiftCluster cluster) {
        String name = cluster.getMetadata().getName();
        return isOrphaned(cluster, ConfigMap.class, ClusterModel.runtimeConfigMap(name))
                && isOrphaned(cluster, Service.class, ClusterModel.peersService(name));
    }

    private boolean isOrphaned(RingRiftCluster cluster, Class<? extends HasMetadata> kind, String name) {
        HasMetadata object = client.resources(kind)
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name)
                .get();
        return object != null
                && Labels.cluster(object.getMetadata())
                        .filter(cluster.getMetadata().getName()::equals)
                        .isPresent()
                && object.getMetadata().getOwnerReferences().isEmpty();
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

    /** Returns why the change was not made. A removal is refused if the owner's containers use one of the agent's volumes. */
    public Optional<Obstacle> apply(Injection change) {
        StatefulSet subject = change instanceof Injection.Apply apply ? apply.wanted() : change.workload();
        Optional<String> strategy =
                change instanceof Injection.CleanUp ? Optional.empty() : UnknownStrategy.of(change.workload());
        return strategy.map(words -> Obstacle.refused(subject, words))
                .or(() -> writes.send(subject, () -> tryAndWrite(change)))
                .map(obstacle -> change instanceof Injection.Remove
                        ? obstacle.prefaced("The agent cannot be removed from StatefulSet " + obstacle.name())
                        : obstacle);
    }

    private void tryAndWrite(Injection change) {
        try {
            if (!(change instanceof Injection.CleanUp)) {
                podDryRun.check(write(change, List.of("All")));
            }
            write(change, List.of());
        } catch (KubernetesClientException e) {
            // After a conflict, the next reconciliation plans from the changed workload.
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
        }
    }

    private StatefulSet write(Injection change, List<String> dryRun) {
        var options = new PatchContext.Builder().withDryRun(dryRun).withPatchType(PatchType.STRATEGIC_MERGE);
        String body = switch (change) {
            case Injection.Remove remove -> remove.patch();
            case Injection.CleanUp cleanUp -> cleanUp.patch();
            case Injection.Apply apply -> {
                options.withPatchType(PatchType.SERVER_SIDE_APPLY)
                        .withFieldManager(Injection.FIELD_MANAGER)
                        .withForce(true);
                yield client.getKubernetesSerialization().asJson(apply.wanted());
            }
        };
        return patches.call(once -> once.resource(change.workload()).patch(options.build(), body));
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
