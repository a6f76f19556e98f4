package io.ringrift.operator.work;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.budget.DrainHold;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which members the disruption budget keeps for their work, with {@code spec.work.holdDrains}. Pure. */
public final class HoldPlanner {
    private HoldPlanner() {}

    /**
     * Returns nothing while the queue's first answer is outstanding: the budget then stays as it is.
     *
     * @param mayHold whether an eviction of that member may be held off
     */
    public static Optional<DrainHold> plan(DrainView view, Predicate<String> mayHold) {
        if (!view.hasQueue() || view.queue() instanceof QueueObservation.Off) {
            return Optional.of(DrainHold.NONE);
        }
        if (view.queue() instanceof QueueObservation.Pending) {
            return Optional.empty();
        }
        Map<String, DrainingPod> recorded = new HashMap<>();
        view.recorded().draining().forEach(pod -> recorded.put(pod.uid(), pod));
        Set<String> busy = new HashSet<>();
        List<RollPod> due = new ArrayList<>();
        for (RollPod pod :
                Stream.concat(view.staying().stream(), view.surplus().stream()).toList()) {
            Optional<DrainingPod> draining = Optional.ofNullable(recorded.get(pod.uid()));
            boolean hasTime = draining.isEmpty()
                    || Drain.of(view, pod, draining.get().reason(), draining).isFinishing();
            if (view.roll().kept().contains(pod) || (view.mayBeBusy(pod) && hasTime && mayHold.test(pod.name()))) {
                busy.add(pod.name());
            } else if (draining.filter(known -> !known.reason().equals(DrainingPod.SCALE_IN))
                    .isPresent()) {
                due.add(pod);
            }
        }
        // The order of a roll, so that the budget does not keep the very pod that it chooses.
        due.sort(Comparator.comparing(view::mayBeBusy).thenComparing(RollPlanner.order(view.roll())));
        return Optional.of(new DrainHold(busy, due.stream().map(RollPod::name).toList()));
    }

    /** Without {@code holdDrains} nobody says which nodes are drained, so every pod that can be spared may go. */
    public static DrainHold copiesOnly(DrainView view) {
        Set<String> kept = view.roll().kept().names();
        List<String> due = plan(view, pod -> false).map(DrainHold::due).orElse(List.of());
        List<String> others = DrainHold.keeping(kept, view.roll().members()).due();
        return new DrainHold(
                kept, Stream.concat(due.stream(), others.stream()).distinct().toList());
    }
}
