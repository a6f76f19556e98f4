package io.ringrift.operator.leader;

import io.ringrift.operator.leader.LeaderPlan.History;
import io.ringrift.operator.leader.LeaderPlan.Move;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.ClusterObservation.ObservedLeadership;
import io.ringrift.operator.observation.PodObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Moves leadership from a pod whose workload has been in trouble for 10 s to one whose workload is not. Pure. */
public final class LeaderPlanner {
    /** A single crash is repaired sooner than this by the kubelet. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A crash loop runs now and then, so its trouble is over only when it has run this long. */
    private static final Duration RECOVERY = Duration.ofMinutes(1);

    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(10);
    private static final int MOST_DOUBLINGS = 6;

    private final LeaderView view;
    private final ClusterObservation seen;
    private final Fitness fitness;
    private final Optional<Move> lastMove;
    private final Map<String, Instant> troubleSince = new HashMap<>();

    private LeaderPlanner(LeaderView view, History history) {
        this.view = view;
        this.seen = view.seen();
        this.fitness = new Fitness(view.needs(), seen);
        this.lastMove = history.lastMove();
        seen.pods().values().stream()
                .filter(pod -> !fitness.canLead(pod) || (!fitness.isExcused(pod) && restartedWithin(pod, RECOVERY)))
                .forEach(pod ->
                        troubleSince.put(pod.uid(), history.troubleSince().getOrDefault(pod.uid(), view.now())));
    }

    public static LeaderPlan next(LeaderView view, History history) {
        return new LeaderPlanner(view, history).plan();
    }

    private LeaderPlan plan() {
        // The leader of a deleted pod is drained instead.
        Optional<PodObservation> leader = seen.leader()
                .filter(name -> seen.isPresent(name) && seen.report(name).isPresent())
                .map(seen.pods()::get)
                .filter(pod -> !fitness.canLead(pod));
        // If all workloads are down, an event will tell when one runs again.
        if (leader.isEmpty()
                || view.drillRunning()
                || seen.pods().values().stream().noneMatch(fitness::canLead)) {
            return new LeaderPlan(Optional.empty(), recovery(), history(lastMove));
        }
        Instant since = troubleSince.get(leader.get().uid());
        int futile = lastMove.filter(last -> since.isBefore(last.at().plus(RECOVERY)))
                .map(last -> last.futileBefore() + 1)
                .orElse(0);
        Instant due = Collections.max(List.of(
                since.plus(PATIENCE),
                lastMove.map(last -> last.at().plus(backoff(futile))).orElse(since)));
        if (view.now().isBefore(due)) {
            return new LeaderPlan(Optional.empty(), Optional.of(Duration.between(view.now(), due)), history(lastMove));
        }
        ObservedLeadership leadership = seen.leadership().orElseThrow();
        boolean byRaft = leadership.source().equals(Optional.of("raft"));
        Optional<Move> move = successor(leader.get(), leadership.epoch(), byRaft)
                .map(to -> new Move(leader.get().name(), to, byRaft, view.now(), futile));
        // No event tells that a restarted workload has stayed up, or that a request has failed.
        return new LeaderPlan(move, Optional.of(PATIENCE.dividedBy(2)), history(move.or(() -> lastMove)));
    }

    /** No event tells that a trouble is over either, and the next crash must not count as part of it. */
    private Optional<Duration> recovery() {
        return seen.pods().values().stream()
                .filter(pod -> restartedWithin(pod, RECOVERY))
                .flatMap(pod -> pod.workload().restartedAt().stream())
                .map(at -> Duration.between(view.now(), at.plus(RECOVERY)))
                .min(Comparator.naturalOrder());
    }

    /** If leading is what crashes the program, every move only finds the next victim. */
    private static Duration backoff(int futile) {
        if (futile == 0) {
            return Duration.ZERO;
        }
        return Collections.min(
                List.of(PATIENCE.multipliedBy(1L << Math.min(futile - 1, MOST_DOUBLINGS)), LONGEST_BACKOFF));
    }

    private Optional<String> successor(PodObservation leader, long epoch, boolean byRaft) {
        Stream<String> electable = byRaft ? workingVoters() : seen.members().stream();
        return electable
                .filter(seen::isPresent)
                .filter(name -> seen.report(name)
                        .filter(report -> report.epoch() == epoch)
                        .isPresent())
                .map(seen.pods()::get)
                .filter(pod -> fitness.doesBetter(pod, leader) && !restartedWithin(pod, PATIENCE))
                .min(Comparator.comparing(this::wasLastChoice)
                        .thenComparing(fitness::program)
                        .thenComparing(pod -> troubleSince.containsKey(pod.uid()))
                        .thenComparing(pod -> view.goingSoon().contains(pod.name())))
                .map(PodObservation::name);
    }

    /** The last choice does not lead now, so it may be unable to. */
    private boolean wasLastChoice(PodObservation pod) {
        return lastMove.filter(last -> last.to().equals(pod.name())).isPresent();
    }

    private Stream<String> workingVoters() {
        Set<String> cutOff = Set.copyOf(seen.brokenLinks().cutOff(seen.leader()));
        return seen.voters().stream()
                .filter(voter -> !cutOff.contains(voter))
                .filter(voter -> seen.report(voter)
                        .flatMap(AgentReport::raft)
                        .filter(AgentReport.RaftPeer::available)
                        .isPresent());
    }

    private boolean restartedWithin(PodObservation pod, Duration time) {
        return pod.workload()
                .restartedAt()
                .filter(at -> view.now().isBefore(at.plus(time)))
                .isPresent();
    }

    private History history(Optional<Move> last) {
        return new History(Map.copyOf(troubleSince), last);
    }
}
