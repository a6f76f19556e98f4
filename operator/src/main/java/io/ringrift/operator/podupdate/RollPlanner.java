package io.ringrift.operator.podupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which pod makes way for the new template next.
 *
 * <p>One pod at a time: who is not ready anyhow first, then those without a vote, then the voters, the leader last. No pod
 * goes while another is missing, leaving or not ready with the new template, so that a broken template costs one pod. No elector goes
 * where the others alone could not elect: with Raft a majority without it has to have caught up, for a pod takes an emptyDir
 * with it, and what was acknowledged has to lie on a majority.
 *
 * <p>If there is a work queue, its {@link WorkGate} comes before that order: idle pods go before busy ones.
 *
 * <p>Pods that never worked protect nothing and wait for nobody: they all go at once. They may need each other to become ready, so that one
 * by one none ever would.
 */
public final class RollPlanner {
    /** A pod that is ready for a shorter time may still turn out to be broken. */
    static final Duration MIN_READY = Duration.ofSeconds(10);

    /** After that the leader is evicted all the same: it hands over when it is told to end, too. */
    static final Duration HAND_OVER = Duration.ofSeconds(15);

    private static final String OUTDATED = "its template is outdated";

    private RollPlanner() {}

    /** @param now wall-clock time, as the pods' conditions have it */
    public static RollStep next(RollView view, Instant now) {
        if (view.outdated().isEmpty()) {
            return view.restoring().isPresent() ? new RollStep.Done() : moved(view, now);
        }
        if (view.restoring().isPresent()) {
            return waitFor("Velero is still filling the volumes of "
                    + view.restoring().get() + "; if its restore has failed, delete that pod");
        }
        if (!view.templateKnown()) {
            return waitFor("the StatefulSet's controller has not seen the new template yet");
        }
        List<RollPod> foreign = view.outdated().stream()
                .filter(pod -> view.foreign().contains(pod.name()) && !pod.leaving())
                .sorted(Comparator.comparing(RollPod::name))
                .toList();
        if (!foreign.isEmpty() && !view.paused()) {
            return new RollStep.Evict(foreign, "it or its disk carries another cluster's name");
        }
        List<RollPod> worthless = worthless(view);
        if (!worthless.isEmpty() && !view.paused()) {
            return new RollStep.Evict(worthless, OUTDATED);
        }
        Optional<RollPod> next = view.outdated().stream()
                .filter(pod -> !pod.leaving())
                .min(Comparator.comparing(view::holdsOnlyCopy)
                        // No other voter could go before it.
                        .thenComparing(pod -> !view.isCutOff(pod.name()))
                        .thenComparing(pod -> view.work().of(pod.name()).rank())
                        .thenComparing(order(view)));
        return PodHolds.pause(view)
                .map(pause -> waitFor(pause.reason()))
                .or(() -> unsettled(view, now))
                .or(() -> next.map(pod -> makeWay(view, pod, OUTDATED, now)))
                .orElseGet(() -> waitFor("the last outdated pod is terminating"));
    }

    /** A voter that could run where no other does goes as carefully as one with an old template, and only while all else rests. */
    private static RollStep moved(RollView view, Instant now) {
        Optional<RollPod> pod = view.misplaced().map(MisplacedVoter::member).map(view.pods()::get);
        boolean rests = view.held().isEmpty() && isSettled(view, now);
        return pod.filter(found -> rests)
                .map(found ->
                        makeWay(view, found, view.misplaced().orElseThrow().why(), now))
                .orElseGet(RollStep.Done::new);
    }

    /** Those that never began; and all, where no pod was ever ready and nothing that was agreed on would go with them. */
    private static List<RollPod> worthless(RollView view) {
        boolean nothingEverWorked = view.pods().values().stream().noneMatch(RollPod::everReady);
        boolean nothingAtStake = !view.raft() || view.durable() || !view.led();
        return view.outdated().stream()
                .filter(pod -> !pod.leaving())
                .filter(pod -> pod.neverBegan() || nothingEverWorked && nothingAtStake)
                .filter(pod -> !view.work().of(pod.name()).mayHoldAwaitedWork()
                        && !view.kept().containsKey(pod.name()))
                .sorted(Comparator.comparing(RollPod::name))
                .toList();
    }

    /** Whether every pod that has gone has come back for good. */
    public static boolean isSettled(RollView view, Instant now) {
        return unsettled(view, now).isEmpty();
    }

    /** The order in which pods go if work makes no difference. */
    public static Comparator<RollPod> order(RollView view) {
        return Comparator.comparing(
                RollPod::name,
                order(
                        view.members(),
                        member -> view.pods().get(member).readySince().isPresent(),
                        view.electors()::contains,
                        view.leader()));
    }

    /** Members in the order in which they are missed least. */
    public static Comparator<String> order(
            List<String> members, Predicate<String> ready, Predicate<String> elects, Optional<String> leader) {
        return Comparator.<String, Boolean>comparing(ready::test)
                .thenComparing(elects::test)
                .thenComparing(member -> leader.filter(member::equals).isPresent())
                .thenComparing(members::indexOf, Comparator.reverseOrder());
    }

    /** Why no other pod may go yet: one that has gone has not come back for good. */
    private static Optional<RollStep> unsettled(RollView view, Instant now) {
        return view.members().stream()
                .filter(member -> !view.stranded().contains(member))
                .flatMap(member ->
                        unsettled(member, Optional.ofNullable(view.pods().get(member)), now).stream())
                .findFirst();
    }

    private static Optional<RollStep> unsettled(String member, Optional<RollPod> found, Instant now) {
        if (found.isEmpty()) {
            return Optional.of(waitFor(member + " has no pod yet"));
        }
        RollPod pod = found.get();
        if (pod.leaving()) {
            return Optional.of(waitFor(member + " is terminating"));
        }
        if (pod.outdated()) {
            return Optional.empty();
        }
        if (pod.readySince().isEmpty()) {
            return Optional.of(waitFor(member + " is not ready with the new template"));
        }
        Duration left = MIN_READY.minus(Duration.between(pod.readySince().get(), now));
        if (left.isPositive()) {
            return Optional.of(
                    new RollStep.Wait("waiting for " + member + " to stay ready", Optional.of(atMostMinReady(left))));
        }
        return pod.answers() ? Optional.empty() : Optional.of(waitFor("the agent of " + member + " does not answer"));
    }

    /** The node's clock may be ahead of ours. */
    private static Duration atMostMinReady(Duration left) {
        return left.compareTo(MIN_READY) > 0 ? MIN_READY : left;
    }

    private static RollStep makeWay(RollView view, RollPod pod, String why, Instant now) {
        Optional<PodHold> hold = new PodHolds(view).ofReplacement(pod);
        if (hold.isPresent()) {
            String reason = hold.get().reason();
            return switch (hold.get().kind()) {
                case JOB, TURN -> new RollStep.AwaitWork(pod, reason);
                case MAJORITY ->
                    hold.get().equals(PodHolds.VOTERS_NOT_ASKED)
                            ? new RollStep.AskVoters()
                            : new RollStep.Wait(reason, Optional.of(MIN_READY));
                default -> waitFor(reason);
            };
        }
        boolean leads = view.leader().filter(pod.name()::equals).isPresent();
        return view.raft()
                        && leads
                        && view.electors().contains(pod.name())
                        && view.electors().size() > 1
                ? handOver(view, pod, why, now)
                : new RollStep.Evict(List.of(pod), why);
    }

    private static RollStep handOver(RollView view, RollPod leader, String why, Instant now) {
        if (view.handOverAsked().isEmpty()) {
            return successor(view, leader)
                    .<RollStep>map(successor -> new RollStep.HandOver(leader, successor))
                    .orElseGet(() -> new RollStep.Evict(List.of(leader), why));
        }
        Duration left = HAND_OVER.minus(Duration.between(view.handOverAsked().get(), now));
        return left.isPositive()
                ? new RollStep.Wait("waiting for " + leader.name() + " to hand over leadership", Optional.of(left))
                : new RollStep.Evict(List.of(leader), why);
    }

    private static Optional<String> successor(RollView view, RollPod leader) {
        return PodHolds.electors(view)
                .filter(elector -> !elector.equals(leader.name()) && PodHolds.works(view, elector))
                .min(Comparator.<String, Boolean>comparing(
                                elector -> view.pods().get(elector).outdated())
                        .thenComparing(view.members()::indexOf));
    }

    private static RollStep waitFor(String reason) {
        return new RollStep.Wait(reason, Optional.empty());
    }
}
