package io.ringrift.operator.pool;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What node drains mean for one pool: which pods the operator takes off their nodes, and which ones its disruption
 * budget keeps until then. Pure, and not thread-safe.
 */
public final class NodeDrains {
    /** A pod stays in the budget from one work item to the next, so that no drain slips in and writes stay rare. */
    private static final Duration BETWEEN_ITEMS = Duration.ofSeconds(10);

    /** A user's budget gets so long for its missing pods to come back. */
    private static final Duration WAIT_FOR_BUDGET = Duration.ofMinutes(5);

    private final Map<String, Instant> lastBusy = new HashMap<>();

    /** What one pass knows. */
    public record View(
            List<PoolPod> pods,
            QueueObservation queue,
            NodeView nodes,
            boolean holdDrains,
            List<ForeignBudget> budgets,
            Instant now) {}

    /**
     * Returns the state of the node of each pod that is to leave it. Without {@code holdDrains} that is up to whoever
     * drains the node, unless a budget of the user's would never let it end.
     *
     * @param recorded the draining pods in the status; a drain that has begun keeps its deadline
     */
    public static Map<String, NodeState> toVacate(View view, List<DrainingPod> recorded) {
        Set<String> begun = recorded.stream()
                .filter(pod -> DrainingPod.NODE_DRAIN.equals(pod.reason()))
                .map(DrainingPod::pod)
                .collect(Collectors.toSet());
        Map<String, NodeState> states = new HashMap<>();
        for (PoolPod pod : view.pods()) {
            boolean wasDraining = begun.contains(pod.name());
            NodeState state = view.nodes().stateFor(pod.details().node(), pod.created(), wasDraining);
            boolean ours = view.holdDrains()
                    || view.budgets().stream()
                            .filter(budget -> budget.pods().contains(pod.name()))
                            .anyMatch(budget -> wasDraining || isInTheWay(budget, pod, view));
            if (state != NodeState.SCHEDULABLE && ours) {
                states.put(pod.name(), state);
            }
        }
        return states;
    }

    private static boolean isInTheWay(ForeignBudget budget, PoolPod pod, View view) {
        boolean cannotWait = pod.details()
                .node()
                .map(view.nodes().leaving()::get)
                .filter(node -> node.state().mayGoRegardless()
                        || node.since().plus(WAIT_FOR_BUDGET).isBefore(view.now()))
                .isPresent();
        return budget.failing() || (budget.exhausted() && (budget.allHealthy() || cannotWait));
    }

    /**
     * Returns the pods that must not be evicted. While work is claimable that is every pod, because any may be about to
     * start some. Kubernetes answers an eviction under two budgets with an error instead of a wait, so a pod that a
     * failing budget keeps anyway is left to that one.
     */
    public Set<String> toHold(View view, ScalePlan plan) {
        boolean all = view.queue() instanceof QueueObservation.Read read
                ? read.demand().claimable() > 0
                : view.queue() instanceof QueueObservation.Off && plan.memory().anyBusy();
        Set<String> going = plan.remove().stream().map(ScalePlan.Removal::pod).collect(Collectors.toSet());
        List<PoolPod> candidates = view.pods().stream()
                .filter(pod -> view.holdDrains() && pod.counts() && pod.mayWork() && !going.contains(pod.name()))
                .filter(pod -> view.nodes().mayHold(pod.details().node(), pod.created()))
                .filter(pod -> view.budgets().stream()
                        .noneMatch(budget -> budget.failing() && budget.pods().contains(pod.name())))
                .toList();
        candidates.stream()
                .filter(pod -> all || view.queue().mayBeBusy(pod.name()))
                .forEach(pod -> lastBusy.put(pod.name(), view.now()));
        lastBusy.keySet().retainAll(candidates.stream().map(PoolPod::name).collect(Collectors.toSet()));
        lastBusy.values().removeIf(time -> time.plus(BETWEEN_ITEMS).isBefore(view.now()));
        return Set.copyOf(lastBusy.keySet());
    }

    /** What keeps drains from working as the user expects. */
    public static Optional<Reason> warning(View view) {
        if (view.holdDrains() && view.nodes().access() == NodeView.Access.FORBIDDEN) {
            return Optional.of(new Reason("NodesForbidden", NodeView.NO_PERMISSION + "."));
        }
        return view.budgets().stream()
                .filter(budget -> budget.failing() || view.holdDrains())
                .findFirst()
                .map(budget -> new Reason(
                        "BudgetConflict",
                        "PodDisruptionBudget " + budget.name()
                                + (budget.failing()
                                        ? " allows no eviction, because Kubernetes cannot compute it. For"
                                                + " a pool with scaling, only a whole number in minAvailable"
                                                + " works: use that, or delete it and set spec.work.holdDrains."
                                        : " selects pods of this pool in addition to the budget of"
                                                + " spec.work.holdDrains, so a drain fails at a busy pod"
                                                + " instead of waiting: remove one of the two.")));
    }
}
