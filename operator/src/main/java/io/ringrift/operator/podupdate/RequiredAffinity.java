package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates a pod's required node affinity as the scheduler does. Pure. */
public final class RequiredAffinity {

    private RequiredAffinity() {}

    public static boolean allows(PodSpec pod, String node, Map<String, String> labels) {
        return Optional.ofNullable(pod.getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                .map(required -> required.getNodeSelectorTerms().stream().anyMatch(term -> matches(term, node, labels)))
                .orElse(true);
    }

    /** An empty term matches no node, and the only field is the node's name. */
    private static boolean matches(NodeSelectorTerm term, String node, Map<String, String> labels) {
        return !(term.getMatchExpressions().isEmpty() && term.getMatchFields().isEmpty())
                && term.getMatchExpressions().stream()
                        .allMatch(rule ->
                                holds(rule, Optional.ofNullable(rule.getKey()).map(labels::get)))
                && term.getMatchFields().stream().allMatch(rule -> holds(rule, Optional.of(node)));
    }

    private static boolean holds(NodeSelectorRequirement rule, Optional<String> value) {
        return switch (rule.getOperator()) {
            case "In" -> value.filter(rule.getValues()::contains).isPresent();
            case "NotIn" -> value.filter(rule.getValues()::contains).isEmpty();
            case "Exists" -> value.isPresent();
            case "DoesNotExist" -> value.isEmpty();
            case "Gt" -> compare(value, rule.getValues()) > 0;
            case "Lt" -> compare(value, rule.getValues()) < 0;
            case null, default -> false;
        };
    }

    /** Returns 0 unless both are one number. */
    private static int compare(Optional<String> value, List<String> bound) {
        try {
            return Long.compare(Long.parseLong(value.orElse("")), Long.parseLong(String.join(",", bound)));
        } catch (NumberFormatException notComparable) {
            return 0;
        }
    }
}
