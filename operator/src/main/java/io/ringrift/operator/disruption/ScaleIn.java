package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.Ordinals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides how far a scale-in may go. It reads only the recorded status, so a new operator removes nobody by mistake. */
public final class ScaleIn {
    private ScaleIn() {}

    /** The members in the order of their ordinals: the replicas, and those kept for a vote, a copy of the state or a job. */
    public static List<String> members(RingRiftCluster cluster) {
        int count = Math.max(staying(cluster, cluster.knownStatus()), kept(cluster));
        if (cluster.getSpec().replicas() == 0) {
            count = Math.max(count, upToLastVoter(cluster));
        }
        return IntStream.range(0, count).mapToObj(cluster::memberName).toList();
    }

    /**
     * Whether no member is to have a pod. A stop that has reached the StatefulSet lasts until its end is recorded.
     *
     * @param workload the members' StatefulSet, which may be adopted
     */
    public static boolean isStopped(RingRiftCluster cluster, Optional<StatefulSet> workload, List<Pod> pods) {
        if (cluster.getSpec().workloadRef() != null) {
            return workload.filter(ForeignWorkload::isScaledToZero).isPresent();
        }
        boolean recorded = cluster.knownStatus().hasStopPhase(StopStatus.STOPPED);
        boolean applied = workload.map(ForeignWorkload::isScaledToZero)
                .orElseGet(() -> pods.stream().allMatch(Pod::isMarkedForDeletion));
        return cluster.wantsStop() ? recorded || applied : recorded && applied;
    }

    /** How many members are not drained. Those of a blocked stop must be replaceable, so that they can get volumes. */
    static int staying(RingRiftCluster cluster, RingRiftClusterStatus status) {
        if (!cluster.wantsStop()) {
            return cluster.getSpec().replicas();
        }
        return status.knownDrills()
                .running()
                .map(DrillStatus::members)
                .orElseGet(() -> status.hasStopPhase(StopStatus.BLOCKED) ? upToLastVoter(cluster) : 0);
    }

    private static int upToLastVoter(RingRiftCluster cluster) {
        return Ordinals.replicasFor(cluster.voterNames());
    }

    private static int kept(RingRiftCluster cluster) {
        RingRiftClusterStatus status = cluster.knownStatus();
        RolloutStatus rollout = status.rollout();
        if (rollout == null || cluster.getSpec().workloadRef() != null) {
            return 0;
        }
        Optional<SuspensionStatus> suspension = Optional.ofNullable(status.suspension());
        // One edit may switch Raft off and lower the replicas, before any suspension is recorded.
        boolean raft = (suspension.isEmpty() && status.hasUsedQueue())
                || Stream.of(status.stage(), rollout.from(), rollout.to())
                        .anyMatch(stage -> stage != null
                                && cluster.getSpec().modesAt(stage).raftEnabled());
        List<String> needed = new ArrayList<>();
        suspension
                .filter(_ -> !cluster.getSpec().acceptsLoss())
                .ifPresent(known -> known.copies().forEach(copy -> needed.add(copy.pod())));
        if (raft || !needed.isEmpty()) {
            needed.addAll(rollout.voters());
            needed.addAll(rollout.nextVoters());
        }
        int forWork = Optional.ofNullable(status.work())
                .filter(any -> raft || suspension.isPresent())
                .map(WorkStatus::members)
                .orElse(0);
        return Math.max(forWork, Ordinals.replicasFor(needed));
    }
}
