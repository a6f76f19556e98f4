package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.PodHolds;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.WorkGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which pods get no new work because a roll, a scale-in or a node drain is about to take them, and which of them may go.
 * A pod may go once it was seen idle after its cordon was set, or once its deadline has passed. Pure: planning again
 * with the result as the recorded status keeps every deadline.
 */
final class DrainPlanner {
    /** More pods are cordoned ahead as their work grows older, which no event tells. */
    private static final Duration LONGEST_RECHECK = Duration.ofSeconds(15);

    private final DrainView view;
    private final Map<String, DrainingPod> recorded = new HashMap<>();

    private DrainPlanner(DrainView view) {
        this.view = view;
        view.recorded().draining().forEach(pod -> recorded.put(pod.uid(), pod));
    }

    static DrainPlan plan(DrainView view) {
        return view.hasQueue() ? new DrainPlanner(view).plan() : DrainPlan.NONE;
    }

    private DrainPlan plan() {
        boolean watch = view.dependsOnQueue();
        if (view.queue() instanceof QueueObservation.Off) {
            // The agents have yet to start Raft, or have stopped it already.
            var status = new WorkStatus(view.replicas(), List.of());
            return new DrainPlan(
                    Optional.of(status),
                    WorkGate.OPEN,
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    watch,
                    Optional.empty());
        }
        List<Drain> surplus = view.surplus().stream()
                .map(pod -> drain(pod, DrainingPod.SCALE_IN))
                .toList();
        List<Drain> vacating = view.staying().stream()
                .filter(view::mustVacate)
                .map(pod -> drain(pod, DrainingPod.NODE_DRAIN))
                .toList();
        List<Drain> drains = Stream.of(replacements(), vacating, surplus)
                .flatMap(List::stream)
                .toList();

        // A StatefulSet can drop only its highest ordinals, so the highest pod that must stay keeps all below it.
        Optional<Drain> highestKept =
                surplus.reversed().stream().filter(drain -> !drain.isOver()).findFirst();
        int members = highestKept.map(drain -> ordinal(drain) + 1).orElse(view.replicas());
        int keptBefore = Objects.requireNonNullElse(view.recorded().members(), 0);
        List<DrainingPod> draining = Stream.concat(drains.stream().map(Drain::status), ending(drains))
                .sorted(Comparator.comparing(DrainingPod::pod))
                .toList();
        WorkGate gate = gate(drains);
        return new DrainPlan(
                Optional.of(new WorkStatus(members, draining)),
                gate,
                highestKept.filter(Drain::isFinishing).flatMap(Drain::waitsFor),
                Stream.concat(
                                surplus.stream()
                                        .filter(drain -> ordinal(drain) >= members && ordinal(drain) < keptBefore)
                                        .flatMap(drain -> drain.interruption().stream()),
                                vacating.stream().flatMap(drain -> drain.announcement().stream()))
                        .toList(),
                toEvict(vacating, view.roll().withWork(gate)),
                watch,
                drains.stream().map(this::recheck).min(Comparator.naturalOrder()));
    }

    /** The cluster may have no budget, so of the working voters one goes at a time. */
    private List<RollPod> toEvict(List<Drain> vacating, RollView roll) {
        var holds = new PodHolds(roll);
        Map<Boolean, List<RollPod>> byVote = vacating.stream()
                .map(Drain::pod)
                .filter(pod -> holds.ofEviction(pod).isEmpty())
                .sorted(view.order())
                .collect(Collectors.partitioningBy(pod -> roll.electors().contains(pod.name()) && !pod.down()));
        List<RollPod> candidates = new ArrayList<>(byVote.get(false));
        byVote.get(true).stream().findFirst().ifPresent(candidates::add);
        List<RollPod> chosen = new ArrayList<>();
        for (RollPod pod : candidates) {
            if (holds.ofEviction(pod).isEmpty()) {
                chosen.add(pod);
                holds.countAsGone(pod);
            }
        }
        return chosen;
    }

    private List<Drain> replacements() {
        List<Drain> begun = Stream.concat(view.toReplace().stream(), view.awaitingReplacement().stream())
                .distinct()
                .map(pod -> drain(pod, DrainingPod.REPLACEMENT))
                .filter(drain -> drain.recorded().isPresent())
                .toList();
        return CordonWindow.choose(view, begun).stream()
                .map(pod -> drain(pod, DrainingPod.REPLACEMENT))
                .toList();
    }

    /** A roll does not take over from a scale-in that was taken back: that may have cordoned almost every pod. */
    private Drain drain(RollPod pod, String reason) {
        Optional<DrainingPod> before = Optional.ofNullable(recorded.get(pod.uid()))
                .filter(known -> reason.equals(known.reason()) || !reason.equals(DrainingPod.REPLACEMENT));
        return Drain.of(view, pod, reason, before);
    }

    /** A pod that was let go keeps its cordon until it has ended, since its workers may claim until then. */
    private Stream<DrainingPod> ending(List<Drain> drains) {
        Set<String> names = drains.stream().map(drain -> drain.pod().name()).collect(Collectors.toSet());
        return recorded.values().stream()
                .filter(known -> view.livePods().contains(known.uid()) && !names.contains(known.pod()))
                .filter(known -> {
                    RollPod member = view.roll().pods().get(known.pod());
                    return member == null || member.leaving();
                });
    }

    private WorkGate gate(List<Drain> drains) {
        Map<String, WorkGate.Verdict> verdicts = new HashMap<>();
        for (RollPod pod : view.staying()) {
            verdicts.put(pod.name(), waiting(pod, WorkGate.Rank.CLAIMING, " is being cordoned"));
        }
        for (Drain drain : drains) {
            RollPod pod = drain.pod();
            // A surplus voter that is not ready may need the new template before the voters can be changed.
            boolean pointless = drain.reason().equals(DrainingPod.SCALE_IN)
                    && pod.readySince().isPresent();
            verdicts.put(
                    pod.name(),
                    pointless
                            ? waiting(pod, WorkGate.Rank.SURPLUS, " is removed by the scale-in")
                            : new WorkGate.Verdict(
                                    drain.rank(), drain.waitsFor(), drain.interruption(), mayHoldAwaitedWork(pod)));
        }
        return new WorkGate(verdicts);
    }

    private WorkGate.Verdict waiting(RollPod pod, WorkGate.Rank rank, String words) {
        return new WorkGate.Verdict(rank, Optional.of(pod.name() + words), Optional.empty(), mayHoldAwaitedWork(pod));
    }

    private boolean mayHoldAwaitedWork(RollPod pod) {
        return view.finishWithin().isPresent()
                && view.mayBeBusy(pod)
                && !(view.queue() instanceof QueueObservation.Unreadable);
    }

    private int ordinal(Drain drain) {
        return view.roll().members().indexOf(drain.pod().name());
    }

    private Duration recheck(Drain drain) {
        return drain.deadline()
                .map(deadline -> Duration.between(view.now(), deadline))
                .filter(left -> left.isPositive() && left.compareTo(LONGEST_RECHECK) < 0)
                .orElse(LONGEST_RECHECK);
    }
}
