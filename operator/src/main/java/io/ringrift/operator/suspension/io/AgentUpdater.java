package io.ringrift.operator.suspension.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.suspension.AgentUpdate;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.InstantSource;
import java.util.function.Consumer;

/** Carries out an {@link AgentUpdate}. Thread-safe. */
public final class AgentUpdater {
    private final OneTry client;
    private final ObjectWrites writes;

    public AgentUpdater(KubernetesClient client, InstantSource clock) {
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
    }

    /** Returns what was done or is waited for, as the end of a sentence. */
    public String apply(String namespace, AgentUpdate step, Consumer<Transition> news) {
        if (!(step instanceof AgentUpdate.SetImage set)) {
            return step.describe();
        }
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(set.pod().name())
                .withUid(set.pod().uid())
                .endMetadata()
                .build();
        return writes.send(pod, () -> {
                    client.call(once -> once.resources(Pod.class)
                            .inNamespace(namespace)
                            .withName(set.pod().name())
                            .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch(set)));
                    news.accept(new Transition(
                            false, "AgentUpdated", "The pod must stay for now, so " + step.describe() + "."));
                })
                .map(refusal -> "the agent of " + set.pod().name() + " cannot get the new image: " + refusal.words())
                .orElseGet(step::describe);
    }

    private static String patch(AgentUpdate.SetImage set) {
        JsonArray agent = JsonArray.of(JsonObject.of("name", PodAgent.CONTAINER, "image", set.image()));
        return JsonObject.of(
                        "metadata",
                        JsonObject.of(
                                "uid",
                                set.pod().uid(),
                                "annotations",
                                JsonObject.of(AgentUpdate.ANNOTATION, set.note())),
                        "spec",
                        JsonObject.of(set.sidecar() ? "initContainers" : "containers", agent))
                .encode();
    }
}
