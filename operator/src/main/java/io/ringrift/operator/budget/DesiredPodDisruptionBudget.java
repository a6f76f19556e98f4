package io.ringrift.operator.budget;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpecBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps drains and other voluntary evictions from taking the majority of agents that the cluster needs for a leader, and keeps nothing
 * else: neither pods that never worked, nor the workload's own readiness.
 *
 * <p>Whose majority depends on who elects. Bully counts all members; Raft counts the voters: with three voters among a thousand
 * workers, the other 997 may be drained at any pace. Stage 3 needs both: see {@link JointMajority}.
 * One budget at a time: the API server refuses to evict a pod that two
 * budgets select.
 *
 * <p>The number is one of pods that stay ({@code minAvailable}). One of pods that may go ({@code maxUnavailable}) is counted from the
 * replicas of the whole StatefulSet, whatever the budget selects, and with more replicas than voters allows none ever.
 */
public final class DesiredPodDisruptionBudget {

    private static final String UNREADY_MAY_GO = "AlwaysAllow";

    /** Only while fewer pods are ready than the budget asks for, which is so where it asks for all that it selects. */
    private static final String UNREADY_STAY = "IfHealthyBudget";

    private DesiredPodDisruptionBudget() {}

    /** A budget over pods of somebody else would forbid every eviction where their owner has one too. */
    public static boolean isWanted(ClusterModel model) {
        return model.spec().workloadRef() == null && model.spec().disruptionBudget();
    }

    public static Optional<PodDisruptionBudget> of(ClusterModel model, Electorate electorate) {
        return spec(model.selector(), electorate)
                .map(spec -> new PodDisruptionBudgetBuilder()
                        .withMetadata(model.metadata(model.name()))
                        .withSpec(spec)
                        .build());
    }

    /**
     * @param labels those of all members' pods
     * @return empty where there is no majority that evictions could take: below three electors, which survive no loss at all, and where
     *     it is gone already and nothing is kept by the pods that are left. A budget would only block drains then
     */
    public static Optional<PodDisruptionBudgetSpec> spec(Map<String, String> labels, Electorate electorate) {
        if (!electorate.needsBudget()) {
            return Optional.empty();
        }
        return Optional.of(
                keeping(new LabelSelectorBuilder().withMatchLabels(labels).build(), electorate));
    }

    /** A budget under which none of the named pods can be evicted, ready or not. */
    public static PodDisruptionBudgetSpec keepingAll(
            Map<String, String> labels, String nameLabel, Collection<String> pods) {
        LabelSelector among = new LabelSelectorBuilder().withMatchLabels(labels).build();
        return budget(byLabel(among, nameLabel, "In", pods), pods.size(), UNREADY_STAY);
    }

    /** Kubernetes counts neither a pod that is not ready nor its eviction, though its agent may be part of the majority. */
    private static PodDisruptionBudgetSpec keeping(LabelSelector members, Electorate electorate) {
        if (electorate.needsCutOff()) {
            return budget(
                    byName(members, "In", electorate.running()),
                    electorate.running().size(),
                    UNREADY_STAY);
        }
        Set<String> unready = electorate.unready();
        LabelSelector electors = electors(members, electorate);
        if (unready.isEmpty() || unready.size() < electorate.spare()) {
            // The ready ones are a majority by themselves, and one of them can still go.
            return budget(electors, electorate.majority(), UNREADY_MAY_GO);
        }
        List<String> kept = electorate.beyondOneDrain();
        if (!kept.isEmpty()) {
            // A drain evicts all pods of a node at once, sooner than this could be decided anew.
            return budget(byName(members, "In", kept), kept.size(), UNREADY_STAY);
        }
        // No node holds more than can be spared, and this is decided anew as soon as one goes. Whoever is taken off the
        // number must not be selected: once ready, it would count twice until the operator has seen that.
        return budget(
                byName(electors, "NotIn", unready),
                Math.max(0, electorate.majority() - unready.size()),
                UNREADY_MAY_GO);
    }

    private static PodDisruptionBudgetSpec budget(LabelSelector pods, int stay, String unreadyPolicy) {
        return new PodDisruptionBudgetSpecBuilder()
                .withMinAvailable(new IntOrString(stay))
                .withUnhealthyPodEvictionPolicy(unreadyPolicy)
                .withSelector(pods)
                .build();
    }

    /** Whoever comes back without the log, or is cut off, may be ready, and must not be counted. */
    private static LabelSelector electors(LabelSelector members, Electorate electorate) {
        boolean presentOnly = electorate.onlyCopy() || !electorate.cutOff().isEmpty();
        return electorate.everybody()
                ? members
                : byName(members, "In", presentOnly ? electorate.present() : electorate.electors());
    }

    private static LabelSelector byName(LabelSelector among, String operator, Collection<String> pods) {
        return byLabel(among, Labels.POD_NAME, operator, pods);
    }

    private static LabelSelector byLabel(LabelSelector among, String key, String operator, Collection<String> pods) {
        return new LabelSelectorBuilder(among)
                .addNewMatchExpression()
                .withKey(key)
                .withOperator(operator)
                .withValues(pods.stream().sorted().toList())
                .endMatchExpression()
                .build();
    }
}
