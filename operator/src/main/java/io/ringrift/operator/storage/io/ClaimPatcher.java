package io.ringrift.operator.storage.io;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.PagedLister;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.MetadataChange;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.UserMetadata;
import io.ringrift.operator.storage.ClaimMetadata;
import io.ringrift.operator.storage.ClaimTemplates;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Patches {@code spec.commonMetadata} onto volume claims, whose templates Kubernetes lets nobody change. Thread-safe. */
public final class ClaimPatcher {
    private static final int MAX_REMEMBERED = 10_000;

    private final KubernetesClient client;
    private final OneTry once;
    private final ObjectWrites writes;

    /** Claims are not watched. They are listed again when the metadata or the pods change. By the cluster's uid. */
    private final Map<String, String> done = new ConcurrentHashMap<>();

    public ClaimPatcher(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.once = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
    }

    /** Returns the first claim that could not be patched; a later call goes on from there. */
    public Optional<Obstacle> patch(ClusterModel model, List<Pod> pods) {
        List<PersistentVolumeClaim> templates =
                model.spec().workloadRef() == null ? ClaimTemplates.existing(model) : List.of();
        String state = state(model, pods);
        if (templates.isEmpty() || state.equals(done.get(model.uid()))) {
            return Optional.empty();
        }
        for (PersistentVolumeClaim claim : claims(model)) {
            Optional<Obstacle> obstacle = ClaimMetadata.change(model, templates, claim)
                    .flatMap(change -> writes.send(claim, () -> send(claim, change)));
            if (obstacle.isPresent()) {
                return obstacle.map(found -> found.prefaced("cannot apply spec.commonMetadata to it"));
            }
        }
        if (done.size() >= MAX_REMEMBERED) {
            done.clear();
        }
        done.put(model.uid(), state);
        return Optional.empty();
    }

    private static String state(ClusterModel model, List<Pod> pods) {
        if (model.spec().commonMetadata() == null) {
            return "unset";
        }
        List<String> uids =
                pods.stream().map(pod -> pod.getMetadata().getUid()).sorted().toList();
        return Digest.of(UserMetadata.of(model.spec()).toString() + uids);
    }

    private List<PersistentVolumeClaim> claims(ClusterModel model) {
        var claims = new ArrayList<PersistentVolumeClaim>();
        try {
            PagedLister.forEach(
                    client.persistentVolumeClaims()
                            .inNamespace(model.namespace())
                            .withLabels(model.selector()),
                    claims::add);
        } catch (KubernetesClientException e) {
            // An operator that may not list claims has patched none, so it has nothing to remove.
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN || model.spec().commonMetadata() != null) {
                throw e;
            }
        }
        return claims;
    }

    /** Given only a name, the client would read the claim first, which the operator has no permission for. */
    private void send(PersistentVolumeClaim claim, MetadataChange change) {
        String patch = JsonObject.of("metadata", change.asMergePatch()).encode();
        try {
            once.call(api -> api.resource(claim).patch(PatchContext.of(PatchType.JSON_MERGE), patch));
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
    }
}
