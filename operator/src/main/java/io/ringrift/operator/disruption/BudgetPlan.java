package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.budget.Electorate;
import io.ringrift.operator.budget.Electorates;
import io.ringrift.operator.budget.JointMajority;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.suspension.StateCopies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pods that the disruption budget keeps when others evict: the majority, the copies of the state, and busy pods.
 *
 * @param hold empty while the queue's first answer is outstanding, so that the budget stays as it is
 */
public record BudgetPlan(RollView roll, Electorate electorate, Optional<DrainHold> hold) {
    static BudgetPlan of(DisruptionView view) {
        RollView roll = view.roll();
        Comparator<String> order = evictionOrder(view, roll);
        Electorate electorate = electorate(view, roll, guardsVoters(view, roll), order);
        if (!electorate.everybody() && roll.needsMembers()) {
            electorate = JointMajority.of(electorate, electorate(view, roll, false, order), order);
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

    /** In the shadow the voters matter if Raft is about to decide, or if they have the only copies of the state. */
    private static boolean guardsVoters(DisruptionView view, RollView roll) {
        RingRiftClusterSpec spec = view.model().spec();
        return roll.raft()
                || spec.modesAt(view.decision().assignment().next().stage()).raftDecides()
                || (spec.consensus().shadow()
                        && !StateCopies.atRisk(view.cluster(), view.status()).isEmpty());
    }

    private static Electorate electorate(DisruptionView view, RollView roll, boolean voters, Comparator<String> order) {
        Electorate electorate = Electorates.of(view.model(), voters, view.seen(), order);
        // Pods of another cluster's name can only go together.
        for (String member : roll.foreign()) {
            electorate = electorate.without(member);
        }
        return electorate;
    }

    /** The order in which the operator evicts, so that the budget does not keep the very pod that goes next. */
    private static Comparator<String> evictionOrder(DisruptionView view, RollView roll) {
        Set<String> outdated = roll.outdatedMembers();
        Set<String> cordoned = Stream.ofNullable(view.status().work())
                .flatMap(work -> work.draining().stream())
                .map(DrainingPod::pod)
                .collect(Collectors.toSet());
        return Comparator.comparing((String member) -> !cordoned.contains(member))
                .thenComparing(member -> !outdated.contains(member))
                .thenComparing(RollPlanner.memberOrder(roll));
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
        due.sort(Comparator.comparing((RollPod pod) -> view.roll().goesLast(pod.name()))
                .thenComparing(view.order()));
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
