package io.ringrift.operator.rollout.io;

import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.kube.ResourceWrites;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The annotation by which a user holds, hurries or gives up a roll-out: one word, and whatever follows it. What was acted on is removed, but
 * not where it stands in a manifest that somebody keeps: a GitOps tool would put it back, again and again. There it acts once for each text.
 */
public final class RolloutAnnotation {
    public static final String NAME = "ringrift.io/rollout";

    private static final Map<String, Directive> WORDS =
            Map.of("pause", Directive.PAUSE, "promote", Directive.PROMOTE, "abort", Directive.ABORT);

    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    /** The refusals of a patch whose test fails: the annotation, or the whole resource, has changed or is gone. */
    private static final Set<Integer> OVERTAKEN = Set.of(404, 409, 422);

    private RolloutAnnotation() {}

    /** What it asks; nothing where it was acted on already, or means nothing. */
    static Directive of(RingRiftCluster cluster) {
        return word(cluster)
                .filter(text -> !text.equals(known(cluster)))
                .map(RolloutAnnotation::directive)
                .orElse(Directive.NONE);
    }

    /** Whether it holds the replacement of pods, even if the status does not say so yet. */
    public static boolean pauses(RingRiftCluster cluster) {
        return of(cluster) == Directive.PAUSE;
    }

    /** A sentence about a word that means nothing; empty where there is none. */
    public static Optional<String> problem(RingRiftCluster cluster) {
        return word(cluster)
                .filter(text -> directive(text) == Directive.NONE)
                .map(text ->
                        "Annotation " + NAME + ": \"" + text + "\" is invalid; it must be pause, promote or abort.");
    }

    /** The same record, which also holds the text that was acted on, for as long as it stands there. */
    public static RolloutStatus recorded(RingRiftCluster cluster, Decision decision, RolloutStatus rollout) {
        String text = word(cluster)
                .filter(now ->
                        decision.directiveDone() && directive(now) != Directive.NONE || now.equals(known(cluster)))
                .orElse(null);
        return Objects.equals(text, rollout.directive()) ? rollout : rollout.withDirective(text);
    }

    /** Whether an earlier look acted on it, and ended before it removed it. Asks the API server: since the cache's version the user may have typed it anew. */
    public static boolean lingers(KubernetesClient client, RingRiftCluster cluster) {
        return word(cluster)
                .filter(text -> text.equals(known(cluster)))
                .map(text -> client.resource(cluster).get())
                .map(RingRiftCluster::getMetadata)
                .filter(stored -> !isKeptElsewhere(stored)
                        && stored.getResourceVersion()
                                .equals(cluster.getMetadata().getResourceVersion()))
                .isPresent();
    }

    /** Removes it once it was acted on, unless it is kept elsewhere, or the user has written another one meanwhile. */
    public static void remove(KubernetesClient client, ResourceWrites writes, RingRiftCluster cluster) {
        Optional<String> text = word(cluster);
        RingRiftCluster stored = client.resource(cluster).get();
        if (text.isEmpty() || stored == null || isKeptElsewhere(stored.getMetadata())) {
            return;
        }
        String path = "/metadata/annotations/" + NAME.replace("/", "~1");
        JsonArray patch = new JsonArray()
                .add(new JsonObject().put("op", "test").put("path", path).put("value", text.get()))
                .add(new JsonObject().put("op", "remove").put("path", path));
        try {
            writes.write(
                    cluster, once -> once.resource(cluster).patch(PatchContext.of(PatchType.JSON), patch.encode()));
        } catch (KubernetesClientException e) {
            if (!OVERTAKEN.contains(e.getCode())) {
                throw e;
            }
        }
    }

    /** The text as the user wrote it. */
    public static Optional<String> word(RingRiftCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations()).map(annotations -> annotations.get(NAME));
    }

    private static Directive directive(String text) {
        return WORDS.getOrDefault(text.strip().split("\\s", 2)[0], Directive.NONE);
    }

    private static String known(RingRiftCluster cluster) {
        RolloutStatus rollout = cluster.knownStatus().rollout();
        return rollout == null ? null : rollout.directive();
    }

    /** Whoever applies a manifest leaves a trace of what was in it; whoever annotates by hand leaves none. */
    private static boolean isKeptElsewhere(ObjectMeta metadata) {
        String manifest = metadata.getAnnotations() == null
                ? ""
                : metadata.getAnnotations().getOrDefault(LAST_APPLIED, "");
        return manifest.contains("\"" + NAME + "\"")
                || metadata.getManagedFields().stream()
                        .filter(entry -> "Apply".equals(entry.getOperation()) || "helm".equals(entry.getManager()))
                        .map(ManagedFieldsEntry::getFieldsV1)
                        .anyMatch(fields -> Serialization.asJson(fields).contains("\"f:" + NAME + "\""));
    }
}
