package io.ringrift.operator.kube;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.UserMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Applies what is wanted where it is not so already, as the field manager {@value #FIELD_MANAGER}. A request is made only if
 * the wanted object is another one than that applied last, which an annotation on the object tells, or if somebody has
 * changed a field of ours. May be called from any thread.
 */
public final class ObjectApplier {
    /** Owns the fields that the operator sets. */
    public static final String FIELD_MANAGER = "ringrift";

    /** Digest of what was applied last. Fields that we no longer want are found by it. */
    static final String DIGEST_ANNOTATION = RingRiftCluster.GROUP + "/applied";

    private static final int MOST_REMEMBERED = 10_000;

    private final OneTry client;
    private final KubernetesSerialization json;

    /** Differences that stayed right after an apply: the API server's way of writing what we want. By the object's uid. */
    private final Map<String, Rewritten> rewritten = new ConcurrentHashMap<>();

    /** @param client with the rights to get and patch what will be applied */
    public ObjectApplier(KubernetesClient client) {
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.json = client.getKubernetesSerialization();
    }

    /**
     * The request that makes {@code live} what is wanted.
     *
     * @param live as it was read last; empty: it does not exist
     * @return empty: everything is as wanted. The request returns the object as it is then, and throws what the API server refuses it with
     */
    public <T extends HasMetadata> Optional<Supplier<T>> request(T wanted, Optional<T> live) {
        ObjectNode tree = json.convertValue(wanted, ObjectNode.class);
        tree.remove("status");
        String digest = Digest.of(tree.toString());
        if (!(wanted instanceof Secret)) {
            ((ObjectNode) tree.get("metadata")).withObject("/annotations").put(DIGEST_ANNOTATION, digest);
        }
        boolean surplusKeys =
                live.filter(object -> hasSurplusKeys(wanted, object)).isPresent();
        boolean surplusMetadata =
                live.filter(object -> hasSurplusMetadata(wanted, object)).isPresent();
        if (live.isPresent() && !surplusKeys && !surplusMetadata && isAsWanted(tree, digest, live.get())) {
            return Optional.empty();
        }
        T request = json.convertValue(tree, type(wanted));
        return Optional.of(() -> {
            if (surplusKeys) {
                replaceData((ConfigMap) wanted);
            }
            try {
                return apply(request, tree, digest, live.isPresent());
            } catch (KubernetesClientException e) {
                if (live.isEmpty() || !Refusals.isAboutOwner(e)) {
                    throw e;
                }
                // The content matters more than the owner. The difference is remembered, so it is not applied again.
                request.getMetadata()
                        .setOwnerReferences(live.get().getMetadata().getOwnerReferences());
                return apply(request, tree, digest, true);
            }
        });
    }

    /**
     * A Secret has no digest that would tell that the last entry of {@code spec.commonMetadata} is gone. An apply removes
     * only what is ours, so what a restore has written would be asked for again and again.
     */
    private static boolean hasSurplusMetadata(HasMetadata wanted, HasMetadata live) {
        return wanted instanceof Secret
                && !UserMetadata.isOn(wanted.getMetadata())
                && UserMetadata.isOn(live.getMetadata())
                && live.getMetadata().getManagedFields().stream()
                        .anyMatch(entry -> FIELD_MANAGER.equals(entry.getManager())
                                && String.valueOf(entry.getFieldsV1()).contains(UserMetadata.KEYS));
    }

    private static boolean hasSurplusKeys(HasMetadata wanted, HasMetadata live) {
        return wanted instanceof ConfigMap ours
                && live instanceof ConfigMap stored
                && !(ours.getData().keySet().containsAll(stored.getData().keySet())
                        && stored.getBinaryData().isEmpty());
    }

    /**
     * An apply leaves the keys of other field managers, such as a restore's, and agents read all keys as one document.
     * They go in the same write that brings the new generation: agents refuse other content under the same number.
     */
    private void replaceData(ConfigMap wanted) {
        String patch = json.asJson(List.of(
                Map.of("op", "add", "path", "/data", "value", wanted.getData()),
                Map.of("op", "add", "path", "/binaryData", "value", Map.of())));
        PatchContext options = new PatchContext.Builder()
                .withPatchType(PatchType.JSON)
                .withFieldManager(FIELD_MANAGER)
                .build();
        client.call(oneTry -> oneTry.resource(wanted).patch(options, patch));
    }

    private <T extends HasMetadata> T apply(T request, ObjectNode tree, String digest, boolean exists) {
        T applied = client.call(oneTry -> {
            var applying = oneTry.resource(request).fieldManager(FIELD_MANAGER);
            // Whoever makes an object of that name in this very moment keeps it: only what is known to be ours is
            // forced.
            return (exists ? applying.forceConflicts() : applying).serverSideApply();
        });
        Set<String> remaining = Drift.paths(tree, json.convertValue(applied, JsonNode.class));
        if (remaining.isEmpty()) {
            rewritten.remove(applied.getMetadata().getUid());
        } else {
            if (rewritten.size() >= MOST_REMEMBERED) {
                // What is still in use comes back with one superfluous request each.
                rewritten.clear();
            }
            rewritten.put(applied.getMetadata().getUid(), new Rewritten(digest, remaining));
        }
        return applied;
    }

    private boolean isAsWanted(ObjectNode wanted, String digest, HasMetadata live) {
        JsonNode liveTree = json.convertValue(live, JsonNode.class);
        Set<String> differences = Drift.paths(wanted, liveTree);
        if (differences.isEmpty()) {
            return true;
        }
        Rewritten known = rewritten.get(live.getMetadata().getUid());
        return known != null && known.digest().equals(digest) && known.paths().containsAll(differences);
    }

    @SuppressWarnings("unchecked")
    private static <T> Class<T> type(T object) {
        return (Class<T>) object.getClass();
    }

    private record Rewritten(String digest, Set<String> paths) {}
}
