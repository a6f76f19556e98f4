package io.ringrift.operator.budget;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Disruption budgets of others over a cluster's pods. Kubernetes evicts no pod that two budgets select, so no node could be drained. Pure. */
public final class OtherBudgets {
    private OtherBudgets() {}

    /**
     * @param pods the cluster's
     * @param budgets of the namespace, the cluster's own among them or not
     * @return a sentence for each budget that stands beside the operator's
     */
    public static List<String> problems(ClusterModel model, List<Pod> pods, List<PodDisruptionBudget> budgets) {
        boolean ours = budgets.stream().anyMatch(budget -> isOurs(model, budget));
        return budgets.stream()
                .filter(budget -> ours && !isOurs(model, budget))
                .filter(budget -> pods.stream().anyMatch(pod -> selects(budget, pod)))
                .map(budget -> budget.getMetadata().getName())
                .sorted()
                .map(name -> "PodDisruptionBudget " + name
                        + " overlaps with the operator's own, and Kubernetes cannot evict a pod that two"
                        + " budgets select: "
                        + (model.spec().disruptionBudget()
                                ? "set spec.disruptionBudget to false"
                                : "remove spec.work.holdDrains")
                        + ", or change the selector of " + name)
                .toList();
    }

    private static boolean isOurs(ClusterModel model, PodDisruptionBudget budget) {
        return budget.getMetadata().getName().equals(model.name()) && Ownership.isOurs(model, budget);
    }

    public static boolean selects(PodDisruptionBudget budget, Pod pod) {
        return Labels.match(
                budget.getSpec().getSelector(),
                Objects.requireNonNullElse(pod.getMetadata().getLabels(), Map.of()));
    }
}
