package io.ringrift.operator.disruption.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.disruption.AgentUpdate;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.Transition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/** Carries out an {@link AgentUpdate}. Thread-safe. */
public final class AgentUpdater {
    private final AgentSync agents;
    private final OneTry client;
    private final ObjectWrites writes;

    public AgentUpdater(KubernetesClient client, AgentSync agents, InstantSource clock) {
        this.agents = agents;
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.writes = new ObjectWrites(clock);
    }

    /** Returns why the image could not be set, as a clause. */
    Optional<String> apply(ResourceID cluster, AgentUpdate step, Consumer<Transition> news) {
        if (step.action().orElse(null) instanceof AgentUpdate.Restart(Duration minUptime)) {
            // The plan repeats this request, and reports it if the agent keeps running.
            var _ = agents.restart(cluster, step.pod().name(), minUptime);
        }
        if (!(step.action().orElse(null) instanceof AgentUpdate.SetImage set)) {
            return Optional.empty();
        }
        String namespace = cluster.getNamespace().orElseThrow();
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(step.pod().name())
                .withUid(step.pod().uid())
                .endMetadata()
                .build();
        return writes.send(pod, () -> {
                    client.call(once -> once.resources(Pod.class)
                            .inNamespace(namespace)
                            .withName(step.pod().name())
                            .patch(
                                    PatchContext.of(PatchType.STRATEGIC_MERGE),
                                    patch(step.pod().uid(), set)));
                    news.accept(new Transition(
                            false,
                            "AgentUpdated",
                            "The pod must stay for now, so " + step.hold().reason() + "."));
                })
                .map(refusal -> "the agent of " + step.pod().name() + " cannot get the new image: " + refusal.words());
    }

    private static String patch(String uid, AgentUpdate.SetImage set) {
        JsonArray agent = JsonArray.of(JsonObject.of("name", PodAgent.CONTAINER, "image", set.image()));
        return JsonObject.of(
                        "metadata",
                        JsonObject.of("uid", uid, "annotations", set.annotations()),
                        "spec",
                        JsonObject.of(set.sidecar() ? "initContainers" : "containers", agent))
                .encode();
    }
}
