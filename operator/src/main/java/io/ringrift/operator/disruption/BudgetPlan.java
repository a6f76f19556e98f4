package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.suspension.StateCopies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The pods that the disruption budget keeps when others evict: the majority, the copies of the state, and busy pods.
 *
 * @param hold empty while the queue's first answer is outstanding, so that the budget stays as it is
 */
public record BudgetPlan(RollView roll, Electorate electorate, Optional<DrainHold> hold) {
    static BudgetPlan of(DisruptionView view) {
        RollView roll = view.roll();
        // In the shadow the budget guards the state's copies, which matter more than Bully's majority.
        boolean guardsVoters = roll.raft()
                || (view.model().spec().consensus().shadow()
                        && !StateCopies.atRisk(view.cluster(), view.status()).isEmpty());
        Electorate electorate = Electorates.of(view.model(), guardsVoters, view.seen(), roll.outdatedMembers());
        // Pods of another cluster's name can only go together.
        for (String member : roll.foreign()) {
            electorate = electorate.without(member);
        }
        if (!view.model().spec().knownWork().holdsDrains()) {
            return new BudgetPlan(
                    roll,
                    electorate,
                    Optional.of(roll.kept().isEmpty() ? DrainHold.NONE : copiesOnly(view.drains(roll))));
        }
        return new BudgetPlan(roll, electorate, hold(view.drains(roll), member -> {
            PodObservation pod = view.seen().pods().get(member);
            return view.nodes().mayHold(pod.node(), pod.created());
        }));
    }

    /** @param mayHold whether an eviction of that member may wait for its work */
    static Optional<DrainHold> hold(DrainView view, Predicate<String> mayHold) {
        if (!view.hasQueue() || view.queue() instanceof QueueObservation.Off) {
            return Optional.of(DrainHold.NONE);
        }
        if (view.queue() instanceof QueueObservation.Pending) {
            return Optional.empty();
        }
        Map<String, DrainingPod> recorded = new HashMap<>();
        view.recorded().draining().forEach(pod -> recorded.put(pod.uid(), pod));
        Set<String> busy = new HashSet<>(view.roll().kept().keySet());
        List<RollPod> due = new ArrayList<>();
        for (RollPod pod :
                Stream.concat(view.staying().stream(), view.surplus().stream()).toList()) {
            Optional<DrainingPod> draining = Optional.ofNullable(recorded.get(pod.uid()));
            boolean working = draining.map(known ->
                            Drain.of(view, pod, known.reason(), draining).isFinishing())
                    .orElse(view.mayBeBusy(pod));
            if (busy.contains(pod.name()) || (working && mayHold.test(pod.name()))) {
                busy.add(pod.name());
            } else if (draining.filter(known -> !known.reason().equals(DrainingPod.SCALE_IN))
                    .isPresent()) {
                due.add(pod);
            }
        }
        // The budget must not keep the very pod that is evicted next.
        due.sort(view.order());
        return Optional.of(new DrainHold(busy, due.stream().map(RollPod::name).toList()));
    }

    /** Without {@code holdDrains} nobody says which nodes are drained, so every pod that can be spared may go. */
    private static DrainHold copiesOnly(DrainView view) {
        Set<String> kept = view.roll().kept().keySet();
        List<String> due = hold(view, pod -> false).map(DrainHold::due).orElse(List.of());
        return new DrainHold(
                kept,
                Stream.concat(due.stream(), view.roll().members().reversed().stream())
                        .filter(member -> !kept.contains(member))
                        .distinct()
                        .toList());
    }
}
