package io.ringrift.operator.budget;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The members whose eviction waits for their work or their copy of a suspended state. Kubernetes evicts no pod that two budgets select, so the cluster's
 * one budget has to keep them and the voters' majority. It then allows no eviction at all, and selects the busy pods and
 * every voter but those that are due to go and can be spared. Pure.
 *
 * @param busy the members that must not be evicted
 * @param due other members that the operator is about to evict, in that order
 */
public record DrainHold(Set<String> busy, List<String> due) {
    public static final DrainHold NONE = new DrainHold(Set.of(), List.of());

    /** Returns the cluster's budget; empty if it needs none. */
    public Optional<PodDisruptionBudget> budget(ClusterModel model, Electorate electorate) {
        Optional<PodDisruptionBudget> majority = DesiredPodDisruptionBudget.isWanted(model)
                ? DesiredPodDisruptionBudget.of(model, electorate)
                : Optional.empty();
        if (busy.isEmpty()) {
            return majority;
        }
        return Optional.of(new PodDisruptionBudgetBuilder()
                .withMetadata(model.metadata(model.name()))
                .withSpec(DesiredPodDisruptionBudget.keepingAll(
                        model.selector(), Labels.POD_NAME, majority.isPresent() ? kept(electorate) : busy))
                .build());
    }

    /** The pods that the budget selects while some are busy. */
    public Set<String> kept(Electorate electorate) {
        Set<String> kept = new HashSet<>(electorate.needsCutOff() ? electorate.running() : electorate.present());
        due.stream()
                .filter(electorate.present()::contains)
                .limit(Math.max(0, electorate.spare()))
                .forEach(kept::remove);
        kept.addAll(busy);
        return kept;
    }
}
