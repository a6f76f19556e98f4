package io.ringrift.operator.suspension;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.SuspensionStatus.BusyPod;
import io.ringrift.operator.api.SuspensionStatus.Copy;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.SuspendedWork;
import io.ringrift.operator.rollout.Decision;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a suspension begins and ends, and records who was busy. It begins when Raft stops deciding in a cluster
 * that has stored something, and is recorded before any agent hears of that.
 *
 * @param status the recorded one, with the present replicated state and without lost copies
 * @param answers what the voters have said of the queue since it was switched off
 */
public record SuspensionPlanner(
        RingRiftCluster cluster,
        RingRiftClusterStatus status,
        Decision decision,
        ClusterObservation seen,
        List<SuspendedWork> answers,
        Instant now) {

    /** The last leader may have applied more than the others, so a mere majority is believed only after this time. */
    private static final Duration WAIT_FOR_ALL_VOTERS = Duration.ofSeconds(10);

    /** This keeps the status below 200 KB. */
    private static final int MOST_BUSY = 1_000;

    /** Returns the suspension to record; empty if there is none. */
    public Optional<SuspensionStatus> next() {
        Cause cause = Cause.of(cluster, decision);
        Optional<SuspensionStatus> recorded = Optional.ofNullable(status.suspension());
        if (cause == Cause.RESUMING) {

            return recorded.filter(any -> seen.raftLeader().isEmpty()).map(known -> known.withCause(cause.word()));
        }
        return recorded.map(known ->
                        Cause.of(known) == Cause.RESUMING ? begun(known.voters(), known.copies()) : withAnswer(known))
                .map(this::withoutEndedPods)
                .filter(this::protectsAnything)
                .or(this::begin)
                .map(suspension -> suspension.withCause(cause.word()));
    }

    /** Whether the voters still have to be asked who held work. */
    public static boolean awaitsAnswers(SuspensionStatus suspension) {
        return !suspension.wasRead() && Cause.of(suspension) != Cause.RESUMING;
    }

    /** A voter that restarts forgets who held work, and would delay a return that has begun. */
    public static boolean votersMayRestart(SuspensionStatus suspension, Instant now) {
        Instant askedBy = Instant.parse(suspension.since()).plus(WAIT_FOR_ALL_VOTERS.multipliedBy(2));
        return Cause.of(suspension) != Cause.RESUMING && (suspension.wasRead() || now.isAfter(askedBy));
    }

    private Optional<SuspensionStatus> begin() {
        if (!status.hasUsedQueue() && !(status.holdsState() && hasAdoptedPods())) {
            return Optional.empty();
        }
        List<String> voters = decision.state().possibleVoters();
        return Optional.of(begun(voters.size(), StateCopies.atVoters(voters, cluster.getSpec(), seen)));
    }

    /** A return that fails also begins anew, because the queue may have handed out work before its leader was seen. */
    private SuspensionStatus begun(int voters, List<Copy> copies) {
        return new SuspensionStatus(
                now.truncatedTo(ChronoUnit.SECONDS).toString(), null, voters, copies, null, List.of(), null);
    }

    /** A resource that was created again has no history, but its pods may have the state of the earlier one. */
    private boolean hasAdoptedPods() {
        String created = cluster.getMetadata().getCreationTimestamp();
        return status.rollout() != null
                && created != null
                && seen.pods().values().stream()
                        .anyMatch(pod -> !pod.leaving() && pod.created().isBefore(Instant.parse(created)));
    }

    private SuspensionStatus withAnswer(SuspensionStatus suspension) {
        boolean waited = !now.isBefore(Instant.parse(suspension.since()).plus(WAIT_FOR_ALL_VOTERS));
        int needed = waited ? suspension.voters() / 2 + 1 : suspension.voters();
        return answers.stream()
                .max(Comparator.comparingLong(SuspendedWork::appliedIndex))
                .filter(any -> !suspension.wasRead() && answers.size() >= needed)
                .map(answer -> suspension
                        .withBusy(busy(answer))
                        .withBusyKnown(answer.held().size() <= MOST_BUSY)
                        .withPending(answer.pending()))
                .orElse(suspension);
    }

    private List<BusyPod> busy(SuspendedWork answer) {
        return answer.held().entrySet().stream()
                .filter(holder -> !seen.members().contains(holder.getKey()) || uid(holder.getKey()) != null)
                .sorted(Map.Entry.comparingByKey())
                .limit(MOST_BUSY)
                .map(holder -> new BusyPod(
                        holder.getKey(),
                        uid(holder.getKey()),
                        holder.getValue().oldest(),
                        holder.getValue().count(),
                        holder.getValue()
                                .since()
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString()))
                .toList();
    }

    /** A member's next pod has the same name, but not its work. */
    private SuspensionStatus withoutEndedPods(SuspensionStatus suspension) {
        return suspension.withBusy(suspension.busy().stream()
                .filter(busy -> busy.uid() == null || busy.uid().equals(uid(busy.pod())))
                .toList());
    }

    private String uid(String member) {
        PodObservation pod = seen.pods().get(member);
        return pod == null ? null : pod.uid();
    }

    private boolean protectsAnything(SuspensionStatus suspension) {
        return status.holdsState()
                || !suspension.copies().isEmpty()
                || seen.pods().values().stream()
                        .anyMatch(pod -> SuspendedQueue.mayBeBusy(suspension, pod.name(), pod.created()));
    }
}
