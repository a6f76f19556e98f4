package io.ringrift.operator.storage.io;

import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.kube.AnswerCache;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.storage.ClaimTemplates;
import io.ringrift.operator.storage.StorageOrigin;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Has changed claim templates reach the members that have no volume. It deletes the StatefulSet without its pods, so that it is made anew, and
 * the claims that {@link StorageOrigin#isDisposable hold nothing}, which the StatefulSet's controller then makes anew. Thread-safe.
 */
public final class StorageCorrector {
    private static final String REASON = "StorageCorrected";

    /** Each is a request of some milliseconds; those that are left are found by a later look. */
    private static final int MOST_AT_ONCE = 50;

    private final KubernetesClient client;
    private final OneTry deletions;
    private final ObjectWrites writes;
    private final AnswerCache<Volumes> answerCache;

    /** @param client with the rights to delete StatefulSets, and to list and delete volume claims */
    public StorageCorrector(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.deletions = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
        this.answerCache = new AnswerCache<>(clock);
    }

    /**
     * How a cluster's claims stood a few seconds ago at most.
     *
     * @param lacking members that are known to have no volume
     * @param disposable some of the claims that are to be deleted
     */
    public record Volumes(Set<String> lacking, List<PersistentVolumeClaim> disposable) {
        public static final Volumes NOTHING_KNOWN = new Volumes(Set.of(), List.of());
    }

    /** Asks the API server only where a member's pod is on no node: the scheduler places none without its volume. */
    public Volumes read(ClusterModel model, ClusterObservation seen) {
        boolean outdated = StorageOrigin.outdatedWorkload(model).isPresent();
        boolean waits = model.spec().hasClaims()
                && seen.members().stream()
                        .map(seen.pods()::get)
                        .anyMatch(pod -> pod == null || pod.node().isEmpty());
        if (!outdated && !waits) {
            return Volumes.NOTHING_KNOWN;
        }
        String question = "which members of " + model.qualifiedName() + " have a volume"
                + (outdated ? " from before the correction" : "");
        return answerCache.to(question, () -> Optional.of(list(model))).orElse(Volumes.NOTHING_KNOWN);
    }

    private Volumes list(ClusterModel model) {
        List<PersistentVolumeClaim> claims = client.persistentVolumeClaims()
                .inNamespace(model.namespace())
                .withLabel(Labels.CLUSTER, model.name())
                .list()
                .getItems();
        // While storage is still to be added, a volume under a member's name belongs to an earlier cluster.
        boolean toBeAdded = model.existing().isPresent()
                && ClaimTemplates.added(model).stream()
                        .anyMatch(template -> template.getMetadata().getName().equals(PodAgent.DATA_VOLUME));
        Set<String> bound = claims.stream()
                .filter(claim -> !toBeAdded)
                .filter(claim -> StorageOrigin.hasVolume(claim.getSpec()))
                .map(claim -> claim.getMetadata().getName())
                .collect(Collectors.toSet());
        return new Volumes(
                model.members().stream()
                        .filter(member -> !bound.contains(ClusterModel.claim(member)))
                        .collect(Collectors.toUnmodifiableSet()),
                claims.stream()
                        .filter(claim -> StorageOrigin.isDisposable(model, claim))
                        .limit(MOST_AT_ONCE)
                        .toList());
    }

    /**
     * Returns why something could not be deleted.
     *
     * @param news is told of each deletion, on any thread
     * @throws KubernetesClientException if the API server is not well
     */
    public List<Obstacle> correct(ClusterModel model, Volumes volumes, Consumer<Transition> news) {
        Optional<Obstacle> kept = StorageOrigin.outdatedWorkload(model)
                .filter(workload -> workload.getMetadata().getDeletionTimestamp() == null)
                .flatMap(workload -> delete(
                        workload,
                        "Deleted StatefulSet " + model.name()
                                + " without its pods, to recreate it: its claim templates have changed. Members"
                                + " that have a volume keep it.",
                        news));
        if (kept.isPresent()) {
            // It would make the same claims again.
            return List.of(kept.get());
        }
        return volumes.disposable().stream()
                .flatMap(claim -> delete(
                        claim,
                        "Deleted claim " + claim.getMetadata().getName()
                                + ": it had no volume, and its template has changed.",
                        news)
                        .stream())
                .toList();
    }

    private Optional<Obstacle> delete(HasMetadata object, String done, Consumer<Transition> news) {
        String byHand = "kubectl delete --cascade=orphan -n "
                + object.getMetadata().getNamespace() + " " + HasMetadata.getPlural(object.getClass()) + " "
                + object.getMetadata().getName();
        return writes.send(object, () -> {
                    if (deleteAsItWasRead(object)) {
                        news.accept(new Transition(false, REASON, done));
                    }
                })
                .map(obstacle -> obstacle.prefaced(
                        "the claim templates have changed, so run " + byHand + ", which the operator could not do"));
    }

    /** False where it has changed since: a claim may have been bound, and a StatefulSet made anew. */
    private boolean deleteAsItWasRead(HasMetadata object) {
        String path = (object instanceof StatefulSet ? "/apis/" : "/api/") + object.getApiVersion() + "/namespaces/"
                + object.getMetadata().getNamespace() + "/" + HasMetadata.getPlural(object.getClass()) + "/"
                + object.getMetadata().getName();
        // The client's own delete takes either a precondition or a policy.
        DeleteOptions options = new DeleteOptionsBuilder()
                .withPropagationPolicy("Orphan")
                .withNewPreconditions(
                        object.getMetadata().getResourceVersion(),
                        object.getMetadata().getUid())
                .build();
        try {
            deletions.call(once -> once.raw(path, "DELETE", options));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }
}
