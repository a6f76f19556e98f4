package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.workload.IsolatingPolicies.Direction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which pods of an adopted StatefulSet get our NetworkPolicy. A policy closes all other ports of the pods that
 * it selects, so ours selects only those that a policy of the owner isolates already. Pure.
 */
public final class AdoptedIsolation {
    private AdoptedIsolation() {}

    /**
     * The labels of each pod, by its name. A pod's own count, because they may differ from the template's during an
     * update, and because pods outlive a StatefulSet that is being recreated.
     *
     * @param pods those that have the agent
     */
    public static Map<String, Map<String, String>> labels(
            ClusterModel model, Optional<StatefulSet> adopted, List<Pod> pods) {
        if (model.spec().workloadRef() == null) {
            return Map.of();
        }
        var labels = new HashMap<String, Map<String, String>>();
        adopted.ifPresent(workload -> {
            var template =
                    new HashMap<>(workload.getSpec().getTemplate().getMetadata().getLabels());
            template.putAll(model.selector());
            model.members().forEach(member -> labels.put(member, PodIsolation.labelsOf(member, template)));
        });
        pods.forEach(
                pod -> labels.put(pod.getMetadata().getName(), pod.getMetadata().getLabels()));
        return labels;
    }

    /** Whether no adopted pod is left without our policy. */
    public static boolean coversAll(ClusterModel model) {
        return isolated(model).size() == model.adoptedLabels().size();
    }

    /** The metadata of our policy, which must not outlast the owner's. */
    static ObjectMeta metadata(ClusterModel model, String name) {
        return IsolatingPolicies.deletedWith(
                IsolatingPolicies.of(
                        model, Direction.INGRESS, model.adoptedLabels().values()),
                model.metadata(name));
    }

    /** Empty if no pod is isolated. */
    static Optional<LabelSelector> selector(ClusterModel model) {
        List<String> isolated = isolated(model);
        if (isolated.isEmpty()) {
            return Optional.empty();
        }
        var selector = new LabelSelectorBuilder().withMatchLabels(model.selector());
        if (!coversAll(model)) {
            selector.addNewMatchExpression()
                    .withKey(Labels.POD_NAME)
                    .withOperator("In")
                    .withValues(isolated)
                    .endMatchExpression();
        }
        return Optional.of(selector.build());
    }

    private static List<String> isolated(ClusterModel model) {
        return model.adoptedLabels().entrySet().stream()
                .filter(pod -> PodIsolation.isIsolatedByPolicy(model, pod.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
