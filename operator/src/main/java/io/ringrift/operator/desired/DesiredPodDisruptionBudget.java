package io.ringrift.operator.desired;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps drains and other voluntary evictions from taking the majority of agents that the cluster needs for a leader, and keeps nothing
 * else: neither pods that never worked, nor the workload's own readiness.
 *
 * <p>Whose majority depends on who elects. Bully counts all members; Raft counts the voters: with three voters among a thousand
 * workers, the other 997 may be drained at any pace. One budget at a time: the API server refuses to evict a pod that two
 * budgets select.
 *
 * <p>The number is one of pods that stay ({@code minAvailable}). One of pods that may go ({@code maxUnavailable}) is counted from the
 * replicas of the whole StatefulSet, whatever the budget selects, and with more replicas than voters allows none ever.
 */
final class DesiredPodDisruptionBudget {

    /** Kubernetes puts it on every pod of a StatefulSet: the only label that tells members apart. */
    private static final String POD_NAME = "statefulset.kubernetes.io/pod-name";

    private DesiredPodDisruptionBudget() {}

    /**
     * @return empty where there is no majority that evictions could take: below three electors, which survive no loss at all, and where
     *     it is gone already and nothing is kept by the pods that are left. A budget would only block drains then
     */
    static Optional<PodDisruptionBudget> of(ClusterModel model, Electorate electorate) {
        boolean noMajority = electorate.spare() < 0 || !electorate.worked();
        boolean nothingToKeep = electorate.present().isEmpty() || noMajority && !electorate.onlyCopy();
        if (electorate.electors().size() < 3 || nothingToKeep) {
            return Optional.empty();
        }
        // Kubernetes counts no pod that is not ready. While somebody can be spared they may go, and this is decided
        // anew as soon as one does; afterwards none may, for their agents are part of the majority.
        boolean closed = electorate.spare() <= 0 && !electorate.unready().isEmpty();
        Set<String> credited = closed ? Set.of() : electorate.unready();
        int stay = Math.max(0, electorate.majority() - credited.size());
        LabelSelector electors = electorate.everybody() ? members(model) : voters(model, electorate);
        return Optional.of(new PodDisruptionBudgetBuilder()
                .withMetadata(model.metadata(model.name()))
                .withNewSpec()
                .withMinAvailable(new IntOrString(stay))
                .withUnhealthyPodEvictionPolicy(closed ? "IfHealthyBudget" : "AlwaysAllow")
                .withSelector(without(electors, credited))
                .endSpec()
                .build());
    }

    /** Whoever is taken off the number must not be selected: once ready, it would count twice until the operator has seen that. */
    private static LabelSelector without(LabelSelector electors, Set<String> pods) {
        return pods.isEmpty()
                ? electors
                : new LabelSelectorBuilder(electors)
                        .addNewMatchExpression()
                        .withKey(POD_NAME)
                        .withOperator("NotIn")
                        .withValues(pods.stream().sorted().toList())
                        .endMatchExpression()
                        .build();
    }

    private static LabelSelector members(ClusterModel model) {
        return new LabelSelectorBuilder().withMatchLabels(model.selector()).build();
    }

    /** Whoever comes back without the log is ready before it has it again, and must not be counted until then. */
    private static LabelSelector voters(ClusterModel model, Electorate electorate) {
        return new LabelSelectorBuilder()
                .withMatchLabels(model.selector())
                .addNewMatchExpression()
                .withKey(POD_NAME)
                .withOperator("In")
                .withValues(electorate.onlyCopy() ? electorate.present() : electorate.electors())
                .endMatchExpression()
                .build();
    }
}
