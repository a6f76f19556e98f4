package io.ringrift.operator.pool;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.ringrift.operator.budget.OtherBudgets;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A disruption budget of the user's that selects pods of a pool. Pure.
 *
 * @param pods the names of the pool's pods that it selects
 * @param failing Kubernetes cannot compute it, as with {@code maxUnavailable} over a pool without {@code replicas}
 * @param exhausted it allows no eviction now
 * @param allHealthy none of its pods is missing, so waiting will not make it allow more
 */
public record ForeignBudget(String name, Set<String> pods, boolean failing, boolean exhausted, boolean allHealthy) {
    /** Returns those of the namespace's budgets that select some of these pods, apart from the pool's own. */
    public static List<ForeignBudget> among(List<PodDisruptionBudget> budgets, String pool, List<Pod> pods) {
        return budgets.stream()
                .filter(budget -> !PoolObjects.isBudgetOf(pool, budget) && isEvaluated(budget))
                .map(budget -> of(budget, pods))
                .filter(budget -> !budget.pods().isEmpty())
                .sorted(Comparator.comparing(ForeignBudget::name))
                .toList();
    }

    /** A new budget looks exhausted until Kubernetes has computed it, or has failed to. */
    private static boolean isEvaluated(PodDisruptionBudget budget) {
        return budget.getStatus() != null && !budget.getStatus().getConditions().isEmpty();
    }

    private static ForeignBudget of(PodDisruptionBudget budget, List<Pod> pods) {
        PodDisruptionBudgetStatus status = budget.getStatus();
        boolean failing =
                status.getConditions().stream().anyMatch(condition -> "SyncFailed".equals(condition.getReason()));
        return new ForeignBudget(
                budget.getMetadata().getName(),
                pods.stream()
                        .filter(pod -> OtherBudgets.selects(budget, pod))
                        .map(pod -> pod.getMetadata().getName())
                        .collect(Collectors.toUnmodifiableSet()),
                failing,
                status.getDisruptionsAllowed() == 0,
                status.getExpectedPods() > 0 && status.getCurrentHealthy() >= status.getExpectedPods());
    }
}
