package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Revisions;
import io.ringrift.operator.model.UserMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The annotations and variables that others have added to the StatefulSet's template, which is how Reloader and similar
 * tools ask for a restart. A pod that lacks one is outdated.
 *
 * @param variables values by CONTAINER/NAME
 * @param revision the StatefulSet's revision of this template; empty until its controller has seen it
 */
public record TemplateAdditions(
        Map<String, String> annotations, Map<String, String> variables, Optional<String> revision) {
    public static final TemplateAdditions NONE = new TemplateAdditions(Map.of(), Map.of(), Optional.empty());

    /**
     * This annotation of the StatefulSet holds a digest of the additions that an older operator had ignored. They roll
     * nothing until they change, because an upgrade of the operator must restart no pod.
     */
    static final String INHERITED = Labels.PREFIX + "inherited-additions";

    /** Returns the additions that pods must have. */
    public static TemplateAdditions of(ClusterModel model, StatefulSet workload) {
        Optional<String> inherited = recorded(workload);
        return inherited
                .map(any -> find(model, workload))
                .filter(found -> !found.digest().equals(inherited.get()))
                .orElse(NONE);
    }

    /** Returns the value of {@link #INHERITED}. */
    static String inherited(ClusterModel model) {
        return model.existing()
                .map(workload ->
                        recorded(workload).orElseGet(() -> find(model, workload).digest()))
                .orElse(NONE.digest());
    }

    /** Returns the variables of a container that are compared, which a cache of pods therefore has to keep. */
    public static List<EnvVar> compared(Container container) {
        return container.getEnv().stream()
                .filter(variable -> !variable.getName().startsWith("RINGRIFT_"))
                .toList();
    }

    /** A pod of the present revision lacks nothing: a webhook that rewrites a value must not cause an endless roll. */
    public boolean areMissingIn(Pod pod) {
        Optional<String> madeFrom = Optional.ofNullable(pod.getMetadata().getLabels())
                .map(labels -> labels.get("controller-revision-hash"));
        if ((annotations.isEmpty() && variables.isEmpty()) || (revision.isPresent() && revision.equals(madeFrom))) {
            return false;
        }
        return !annotations(pod.getMetadata()).entrySet().containsAll(annotations.entrySet())
                || !variables(pod.getSpec()).entrySet().containsAll(variables.entrySet());
    }

    private static TemplateAdditions find(ClusterModel model, StatefulSet workload) {
        PodTemplateSpec stored = workload.getSpec().getTemplate();
        PodTemplateSpec ours = PodTemplate.of(model);
        Map<String, String> annotations = annotations(stored.getMetadata());
        annotations.keySet().removeAll(annotations(ours.getMetadata()).keySet());
        // A key that has just left spec.commonMetadata may be gone from the pods before it is gone from here.
        UserMetadata.annotationKeys(stored.getMetadata()).forEach(annotations::remove);
        annotations
                .entrySet()
                .removeIf(entry -> entry.getKey().startsWith(Labels.PREFIX)
                        || Reloader.isOwnChange(model, entry.getKey(), entry.getValue()));
        Map<String, String> variables = variables(stored.getSpec());
        variables.keySet().removeAll(variables(ours.getSpec()).keySet());
        variables.keySet().removeIf(key -> Reloader.isOwnChange(model, key.substring(key.indexOf('/') + 1)));
        return new TemplateAdditions(annotations, variables, Revisions.ofTemplate(workload));
    }

    private String digest() {
        return annotations.isEmpty() && variables.isEmpty() ? "none" : Digest.of(annotations + "" + variables);
    }

    private static Optional<String> recorded(StatefulSet workload) {
        return Optional.ofNullable(annotations(workload.getMetadata()).get(INHERITED));
    }

    private static Map<String, String> annotations(ObjectMeta metadata) {
        return new TreeMap<>(
                Optional.ofNullable(metadata).map(ObjectMeta::getAnnotations).orElse(Map.of()));
    }

    private static Map<String, String> variables(PodSpec pod) {
        var variables = new TreeMap<String, String>();
        Stream.ofNullable(pod)
                .flatMap(spec -> Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()))
                .forEach(container -> compared(container)
                        .forEach(variable -> variables.put(
                                container.getName() + "/" + variable.getName(),
                                String.valueOf(
                                        variable.getValueFrom() == null
                                                ? variable.getValue()
                                                : variable.getValueFrom()))));
        return variables;
    }
}
