package io.ringrift.operator.suspension;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.SuspensionStatus.Copy;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.PodHold;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the copies of the replicated state through a suspension. While Raft is off nobody gives a new pod the log, so
 * a copy in an emptyDir is gone for good with its pod.
 */
public final class StateCopies {
    private StateCopies() {}

    /** The copies when a suspension begins. A voter that may have one counts, because keeping it costs least. */
    static List<Copy> atVoters(List<String> voters, RingRiftClusterSpec spec, ClusterObservation seen) {
        boolean volumes = spec.storage() != null
                || seen.isDurable(spec)
                || (seen.podCount() > 0 && seen.withDataInEmptyDir().isEmpty());
        return voters.stream()
                .sorted()
                .flatMap(voter -> seen.pods().containsKey(voter)
                        ? copyIn(seen.pods().get(voter)).stream()
                        : Stream.of(new Copy(voter, null)).filter(any -> volumes))
                .toList();
    }

    private static Optional<Copy> copyIn(PodObservation pod) {
        return pod.dataInEmptyDir()
                ? Optional.of(new Copy(pod.name(), pod.uid())).filter(any -> !pod.leaving() && pod.agentRan())
                : Optional.of(new Copy(pod.name(), null));
    }

    /**
     * Returns the status with the copies that exist now, and with the loss of the state if none does.
     *
     * @param pods all that carry the cluster's label
     * @param seen with an answer or a failure of every agent
     */
    public static RingRiftClusterStatus follow(
            RingRiftClusterStatus status, List<Pod> pods, ClusterObservation seen, Instant now) {
        SuspensionStatus suspension = status.suspension();
        if (suspension == null) {
            return status;
        }
        Set<String> living = pods.stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        Map<String, Copy> copies = new TreeMap<>();
        if (areReplicated(status, seen)) {
            suspension = suspension.withVoters(status.rollout().voters().size());
        } else {
            suspension.copies().stream()
                    .filter(copy -> copy.uid() == null || living.contains(copy.uid()))
                    .forEach(copy -> copies.put(copy.pod(), copy));
        }
        seen.pods().values().stream()
                .filter(pod -> peerWithLog(pod.name(), status, seen).isPresent())
                .flatMap(pod -> copyIn(pod).stream())
                .forEach(copy -> copies.put(copy.pod(), copy));
        RingRiftClusterStatus next = status.withSuspension(suspension.withCopies(List.copyOf(copies.values())));
        return copies.isEmpty() && status.holdsState() ? next.withReplicatedState(lost(status, now)) : next;
    }

    private static ReplicatedStateStatus lost(RingRiftClusterStatus status, Instant now) {
        ReplicatedStateStatus state = status.replicatedState();
        return new ReplicatedStateStatus(
                null, null, null, state.recoveryGeneration(), new LostState(state.group(), now.toString()));
    }

    /** The members whose pod must stay, because the state would lose a copy with it. */
    public static Map<String, PodHold> kept(
            RingRiftCluster cluster, RingRiftClusterStatus status, ClusterObservation seen) {
        List<String> names = atRisk(cluster, status);
        // Reports may still show a Raft that has just been told to stop, so they count only with the shadow.
        if (names.isEmpty() || (cluster.getSpec().consensus().shadow() && areReplicated(status, seen))) {
            return Map.of();
        }
        PodHold hold = PodHold.Kind.STATE_COPY.because(SuspensionMessages.kept(cluster, status.suspension(), names));
        return names.stream().collect(Collectors.toMap(name -> name, name -> hold));
    }

    /** The members whose copy is in an emptyDir, unless the owner accepts its loss. */
    public static List<String> atRisk(RingRiftCluster cluster, RingRiftClusterStatus status) {
        return Stream.ofNullable(status.suspension())
                .filter(_ -> !cluster.getSpec().acceptsLoss())
                .flatMap(suspension -> suspension.copies().stream())
                .filter(copy -> copy.uid() != null)
                .map(Copy::pod)
                .toList();
    }

    /** Says that too few copies are left for Raft to start by itself, if so. In the shadow the agents say that. */
    public static Optional<String> majorityGone(RingRiftCluster cluster, ClusterObservation seen) {
        RingRiftClusterStatus status = cluster.knownStatus();
        return Optional.ofNullable(status.suspension())
                .filter(any ->
                        status.holdsState() && !cluster.getSpec().consensus().shadow() && !haveLeader(status, seen))
                .filter(suspension -> Cause.of(suspension) != Cause.RESUMING)
                .filter(suspension -> 2 * suspension.copies().size() <= suspension.voters())
                .map(suspension -> SuspensionMessages.majorityGone(cluster, suspension));
    }

    /** Whether Raft works in the shadow. It may do so with few copies, because a voter leaves the group before its pod ends. */
    public static boolean haveLeader(RingRiftClusterStatus status, ClusterObservation seen) {
        return seen.members().stream()
                .flatMap(member -> peerWithLog(member, status, seen).stream())
                .anyMatch(AgentReport.RaftPeer::available);
    }

    /** Whether Raft runs with the log at every voter, so that it can spare one and copy the log to its next pod. */
    private static boolean areReplicated(RingRiftClusterStatus status, ClusterObservation seen) {
        Set<String> voters = Set.copyOf(status.rollout().voters());
        return voters.size() > 1
                && status.rollout().nextVoters().isEmpty()
                && seen.brokenLinks().isEmpty()
                && voters.stream()
                        .allMatch(voter -> seen.isPresent(voter)
                                && peerWithLog(voter, status, seen)
                                        .filter(peer -> peer.available() && voters.equals(peer.voters()))
                                        .isPresent());
    }

    private static Optional<AgentReport.RaftPeer> peerWithLog(
            String member, RingRiftClusterStatus status, ClusterObservation seen) {
        return seen.report(member)
                .flatMap(AgentReport::raft)
                .filter(peer -> peer.appliedIndex().isPresent() && peer.voters().contains(member))
                .filter(peer -> status.holdsState()
                        && Objects.equals(
                                peer.group().orElse(null),
                                status.replicatedState().group()));
    }
}
