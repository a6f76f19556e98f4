package io.ringrift.operator.workload.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.observation.PodObservation;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Does what {@link PodPatch} says. */
public final class PodPatcher {
    private static final Set<Integer> GONE = Set.of(HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT);

    private final OneTry client;
    private final ObjectWrites writes;

    /** @param client with the right to patch pods */
    public PodPatcher(KubernetesClient client, InstantSource clock) {
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        // The leader's Service waits for these, so a refusal keeps nothing from being tried again.
        this.writes = new ObjectWrites(clock, Duration.ZERO);
    }

    /** Patches in this order, up to the first that the API server refuses or is slow with. Returns that; the rest is left to the next look. */
    public Optional<Obstacle> patch(String namespace, List<PodPatch> patches) {
        for (PodPatch patch : patches) {
            Pod pod = new PodBuilder()
                    .withNewMetadata()
                    .withNamespace(namespace)
                    .withName(patch.pod().name())
                    .withUid(patch.pod().uid())
                    .endMetadata()
                    .build();
            Optional<Obstacle> obstacle = writes.send(pod, () -> send(namespace, patch));
            if (obstacle.isPresent()) {
                return obstacle.map(found -> found.prefaced("its labels and annotations cannot be changed"));
            }
        }
        return Optional.empty();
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
            case PodPatch.Annotate annotate -> {
                JsonObject annotations = new JsonObject();
                annotate.changes().forEach((key, value) -> annotations.put(key, value.orElse(null)));
                metadata.put("resourceVersion", annotate.resourceVersion()).put("annotations", annotations);
            }
            case PodPatch.Relabel relabel -> relabel.change().asMergePatch().forEach(metadata::put);
            case PodPatch.Label label -> metadata.put("labels", JsonObject.of(label.key(), label.value()));
            case PodPatch.SetOwners set ->
                metadata.put("ownerReferences", new JsonArray(Serialization.asJson(set.owners())));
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
            // Another uid is answered with the same code as an admission policy's refusal.
            boolean another = Refusals.words(e).contains("metadata.uid");
            if (!another && !GONE.contains(e.getCode())) {
                throw e;
            }
        }
    }
}
