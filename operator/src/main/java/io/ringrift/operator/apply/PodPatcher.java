package io.ringrift.operator.apply;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.desired.Labels;
import io.ringrift.operator.observe.PodObservation;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/** Does what {@link PodPatch} says. */
public final class PodPatcher {
    /** How the API server answers where the pod of that name has another uid. */
    private static final int OTHER_POD = 422;

    private static final Set<Integer> GONE =
            Set.of(HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT, OTHER_POD);

    private final OneTry client;
    private final SlowRequests requests;

    /** @param client with the right to patch pods */
    public PodPatcher(KubernetesClient client, InstantSource clock) {
        this.client = new OneTry(client);
        this.requests = new SlowRequests(clock);
    }

    /** Patches in this order. False: the API server is slow with one, and the rest is left to the next look. */
    public boolean patch(String namespace, List<PodPatch> patches) {
        return patches.stream()
                .allMatch(patch -> requests.call(
                                new ObjectKey(namespace, "Pod", patch.pod().name()), () -> {
                                    send(namespace, patch);
                                    return patch;
                                })
                        .isPresent());
    }

    /** A pod that is gone, or another by now, is left alone. */
    private void send(String namespace, PodPatch patch) {
        JsonObject metadata = new JsonObject().put("uid", patch.pod().uid());
        switch (patch) {
            case PodPatch.TakeLeaderLabel take -> metadata.put("labels", new JsonObject().putNull(Labels.ROLE));
            case PodPatch.GiveLeaderLabel give ->
                metadata.put("labels", new JsonObject().put(Labels.ROLE, Labels.ROLE_LEADER));
            case PodPatch.MarkVoter(PodObservation pod, boolean votes) ->
                metadata.put("labels", new JsonObject().put(Labels.VOTER, votes ? Labels.IS_VOTER : null));
            case PodPatch.Touch touch ->
                metadata.put(
                        "annotations",
                        new JsonObject().put(PodObservation.TOUCH_ANNOTATION, Long.toString(touch.generation())));
        }
        try {
            client.call(once -> once.resources(Pod.class)
                    .inNamespace(namespace)
                    .withName(patch.pod().name())
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            new JsonObject().put("metadata", metadata).encode()));
        } catch (KubernetesClientException e) {
            if (!GONE.contains(e.getCode())) {
                throw e;
            }
        }
    }
}
