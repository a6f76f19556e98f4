package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.observation.RecentIncidents;
import io.ringrift.operator.work.WorkProtection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells which agent image a pod was asked to have. Its spec does not, because a webhook may rewrite image names. */
public final class AgentImage {
    /** When the image was last changed in place. */
    static final String UPDATED_AT = RecentIncidents.AGENT_UPDATED + "-at";
    /** The image that the pod's template had, a space, and its name in the new pod, which a webhook may have rewritten. */
    private static final String REWRITTEN = Labels.PREFIX + "agent-image";

    private AgentImage() {}

    static String askedOf(Pod pod) {
        String note = note(pod);
        String rewritten = annotation(pod.getMetadata(), REWRITTEN);
        if (!note.isEmpty()) {
            return note.substring(note.indexOf(' ') + 1);
        }
        return rewritten.isEmpty() ? inSpec(pod) : rewritten.split(" ", 2)[0];
    }

    /** The annotation that keeps the template's image through the first update in place. */
    static Map<String, String> origin(Pod pod) {
        return note(pod).isEmpty() ? Map.of(REWRITTEN, askedOf(pod) + " " + inSpec(pod)) : Map.of();
    }

    /** Whether an update in place gives the pod all that the spec asks for. Operators before 0.9.0 noted no origin. */
    public static boolean isOnlyChange(ClusterModel model, Pod pod) {
        String original = note(pod).isEmpty()
                ? askedOf(pod)
                : annotation(pod.getMetadata(), REWRITTEN).split(" ", 2)[0];
        return original.isEmpty()
                || (!original.equals(model.agentImage())
                        && TemplateDigest.of(model.withAgentImage(original))
                                .equals(annotation(pod.getMetadata(), Labels.TEMPLATE)));
    }

    /** An undone edit restores the rewritten name, because the original may not be reachable. */
    static String nameFor(Pod pod, String image) {
        String rewritten = annotation(pod.getMetadata(), REWRITTEN);
        return rewritten.startsWith(image + " ") ? rewritten.substring(image.length() + 1) : image;
    }

    /** Records each rewrite while the pod is current, because its template is forgotten with the next edit. */
    static List<WorkProtection.Change> rewrites(DisruptionView view) {
        String digest = TemplateDigest.of(view.model());
        String image = view.model().agentImage();
        return view.pods().stream()
                .filter(pod ->
                        digest.equals(annotation(pod.getMetadata(), Labels.TEMPLATE)) && !pod.isMarkedForDeletion())
                .filter(pod -> note(pod).isEmpty()
                        && annotation(pod.getMetadata(), REWRITTEN).isEmpty())
                .filter(pod -> !inSpec(pod).isEmpty() && !inSpec(pod).equals(image))
                .map(pod -> new WorkProtection.Change(pod, Map.of(REWRITTEN, Optional.of(image + " " + inSpec(pod)))))
                .toList();
    }

    /** Empty if the agent was never updated in place. Operators before 0.5.0 noted no time. */
    static Optional<Instant> updatedAt(Pod pod) {
        String seconds = annotation(pod.getMetadata(), UPDATED_AT);
        return Optional.of(Instant.ofEpochSecond(seconds.matches("[0-9]{1,12}") ? Long.parseLong(seconds) : 0))
                .filter(any -> !note(pod).isEmpty());
    }

    static String note(Pod pod) {
        return annotation(pod.getMetadata(), RecentIncidents.AGENT_UPDATED);
    }

    static String annotation(ObjectMeta metadata, String key) {
        return Optional.ofNullable(metadata)
                .map(ObjectMeta::getAnnotations)
                .map(annotations -> annotations.get(key))
                .orElse("");
    }

    private static String inSpec(Pod pod) {
        return Optional.ofNullable(pod.getSpec())
                .flatMap(PodAgent::in)
                .map(Container::getImage)
                .orElse("");
    }
}
