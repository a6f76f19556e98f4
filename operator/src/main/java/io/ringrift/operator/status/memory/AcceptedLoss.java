package io.ringrift.operator.status.memory;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.observation.AgentReport.RaftPeer;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.stream.Stream;

/**
 * Decides when the operator raises the recovery generation for an owner who has accepted the loss of the state.
 * Silence is never a reason: a voter that holds the log must have met new disks in place of the old ones. Pure.
 */
public final class AcceptedLoss {
    private AcceptedLoss() {}

    /** Whether to raise the generation now. */
    public static boolean isDue(RingRiftCluster cluster, ClusterObservation seen) {
        return isFound(cluster, seen) && allVotersAnswer(cluster, seen);
    }

    /** Whether the operator recovers from the loss that the agents report, or has begun to. */
    public static boolean needsNoPerson(RingRiftCluster cluster, ClusterObservation seen) {
        return cluster.getSpec().acceptsLoss() && witnesses(seen).findAny().isPresent();
    }

    private static boolean isFound(RingRiftCluster cluster, ClusterObservation seen) {
        return cluster.getSpec().acceptsLoss()
                && seen.raftLeader().isEmpty()
                && witnesses(seen).anyMatch(peer -> StateMemory.isCurrent(peer, cluster.recoveryGeneration()));
    }

    /** The peers that hold a log, and have found most disks of its group gone. */
    private static Stream<RaftPeer> witnesses(ClusterObservation seen) {
        return seen.reports().stream()
                .flatMap(report -> report.raft().stream())
                .filter(peer -> peer.dataLost() && peer.group().isPresent())
                .filter(peer -> peer.appliedIndex().isPresent());
    }

    /** A voter that is away may have the newest log, and a recovery would wait for it anyway. */
    private static boolean allVotersAnswer(RingRiftCluster cluster, ClusterObservation seen) {
        RolloutStatus rollout = cluster.knownStatus().rollout();
        return rollout != null
                && rollout.voters().stream()
                        .allMatch(voter ->
                                seen.isPresent(voter) && seen.report(voter).isPresent());
    }
}
