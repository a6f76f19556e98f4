package io.ringrift.operator.disruption;

import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses which of the pods that a roll is going to replace are cordoned now. Cordoning one at a time would make 100
 * pods with an hour of work each take 100 hours; cordoning all would stop the queue. Pure.
 */
final class CordonWindow {
    /** About the least time from one eviction to the next. */
    private static final Duration TURN = Duration.ofSeconds(15);

    private final DrainView view;
    private final Comparator<RollPod> order;
    private final boolean settled;
    private final boolean quick;
    private final List<RollPod> chosen = new ArrayList<>();

    /** How many ready pods a quick roll takes once the new pods that are ready have stayed so. */
    private final long room;

    /** How many pods still take new work. */
    private long claiming;

    private CordonWindow(DrainView view) {
        this.view = view;
        this.order = view.order();
        RollView roll = view.roll();
        this.quick = roll.isPastFirstPod();
        this.room = roll.pace().maxUnavailable()
                - roll.members().stream()
                        .filter(member -> !roll.isReady(member))
                        .count();
        this.settled = RollPlanner.isSettled(view.roll(), view.now());
        this.claiming = view.staying().stream().filter(view::canClaim).count();
    }

    /**
     * Returns the pods to drain.
     *
     * @param draining the pods that are drained already; they stay so if they can, or their work would start anew
     */
    static List<RollPod> choose(DrainView view, List<Drain> draining) {
        var window = new CordonWindow(view);
        window.keep(draining);
        // Until the queue has answered, idle pods cannot be told from busy ones.
        if (!(view.queue() instanceof QueueObservation.Pending)) {
            window.extend();
        }
        return window.chosen;
    }

    private void keep(List<Drain> draining) {
        draining.stream()
                .filter(drain -> drain.isFinishing() || !standsIdleInVain(drain.pod()))
                .map(Drain::pod)
                .sorted(order)
                .forEach(pod -> {
                    if (leavesClaimer(pod)) {
                        add(pod);
                    }
                });
    }

    private void extend() {
        Set<RollPod> kept = Set.copyOf(chosen);
        List<RollPod> others = view.toReplace().stream()
                .filter(pod -> !kept.contains(pod) && !standsIdleInVain(pod))
                .sorted(order)
                .toList();
        for (RollPod pod : others) {
            if (leavesClaimer(pod) && (isNext(pod) || (quick && goesBesideOthers(pod)) || isWorthCordoningAhead(pod))) {
                add(pod);
            }
        }
    }

    /** A stalled roll gives its pods back to the queue. A pod that is not ready may be what it has to repair. */
    private boolean standsIdleInVain(RollPod pod) {
        return view.stalled() && pod.readySince().isPresent();
    }

    /** The last pod that claims is cordoned only if nothing else is in the way: otherwise it could never go. */
    private boolean leavesClaimer(RollPod pod) {
        return !view.canClaim(pod) || claiming > 1 || (chosen.isEmpty() && settled);
    }

    private boolean isNext(RollPod pod) {
        return chosen.stream().allMatch(other -> order.compare(pod, other) < 0);
    }

    /** A pod that waits for its job, for another voter or for the roll's end must not take the room of one that could go. */
    private boolean goesBesideOthers(RollPod pod) {
        RollView roll = view.roll();
        if (pod.readySince().isEmpty()) {
            return true;
        }
        Stream<RollPod> ahead = chosen.stream().filter(other -> !roll.leads(other.name()));
        if (roll.votes(pod.name()) && !roll.leads(pod.name())) {
            return ahead.noneMatch(other -> roll.votes(other.name()));
        }
        return ahead.filter(other -> other.readySince().isPresent() && !roll.votes(other.name()))
                        .filter(other -> view.mayBeBusy(pod) || !view.mayBeBusy(other))
                        .count()
                < room;
    }

    /**
     * Half of the pods keep claiming. Work that has run for some time is likely to take as long again, so a pod is
     * cordoned ahead only if its work is older than the wait for its turn. Short work idles two pods at most.
     */
    private boolean isWorthCordoningAhead(RollPod pod) {
        // Nobody claims during a suspension, so all deadlines can run at once.
        if (view.isSuspended()) {
            return view.mayBeBusy(pod);
        }
        Duration wait = TURN.multipliedBy(chosen.size() - 1L);
        boolean lasts = view.queue()
                .heldBy(pod.name())
                .filter(work -> work.hasRunFor(wait, view.now()))
                .isPresent();
        return claiming > view.replicas() / 2 && (wait.isZero() || lasts);
    }

    private void add(RollPod pod) {
        chosen.add(pod);
        if (view.canClaim(pod)) {
            claiming--;
        }
    }
}
