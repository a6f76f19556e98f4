package io.ringrift.operator.status;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.Placement;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.rollout.Decision;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that the status of a resource that is valid is made from.
 *
 * @param cluster with the status as it was recorded last
 * @param observation pods and agents
 * @param decision which stage and configuration each agent is given, and why
 * @param rollout the same as it is recorded
 * @param agentImage the recorded image of the agent
 * @param obstacles why some of the cluster's objects are not as they should be
 * @param warnings what else is wrong: with stored secrets, with annotations; a sentence each
 * @param roll which pods were made from the present template
 * @param workload the one that the resource refers to, if it does
 * @param placement where Raft's voters run; empty: Raft does not decide
 * @param now for what changes
 */
public record Facts(
        RingRiftCluster cluster,
        ClusterObservation observation,
        Decision decision,
        RolloutStatus rollout,
        String agentImage,
        List<Obstacle> obstacles,
        List<String> warnings,
        RollProgress roll,
        Optional<ForeignWorkload.State> workload,
        Optional<Placement> placement,
        Instant now) {
    public Facts {
        obstacles = List.copyOf(obstacles);
        warnings = List.copyOf(warnings);
    }

    int replicas() {
        return observation.members().size();
    }

    boolean hasPlannedDowntime() {
        return isScaledToZero() || cluster.knownStatus().hasPlannedDowntime();
    }

    /** Whether the cluster has stopped as its spec asks, or the owner of the adopted StatefulSet wants no pods. */
    boolean isScaledToZero() {
        if (cluster.wantsStop()) {
            return cluster.knownStatus().hasStopPhase(StopStatus.STOPPED);
        }
        return workload.orElse(null) instanceof ForeignWorkload.State.Invited invited
                && ForeignWorkload.isScaledToZero(invited.workload());
    }

    long resourceGeneration() {
        return cluster.getMetadata().getGeneration();
    }

    /** Members whose agent does not run what it shall, or does not say. */
    List<String> waiting() {
        return observation.members().stream()
                .filter(member -> observation
                        .report(member)
                        .filter(report -> report.runs(decision.assignment().generationOf(member)))
                        .isEmpty())
                .toList();
    }

    /** The highest stage that every agent who can be reached has acknowledged; null: none yet. */
    Integer stage() {
        boolean begins =
                cluster.knownStatus().stage() == null && decision.state().stage() == 0;
        boolean reached = waiting().isEmpty() || decision.phase() == Phase.STABLE;
        return begins && (!reached || decision.state().isUnconfirmed())
                ? null
                : Integer.valueOf(decision.state().stage());
    }

    Optional<String> leader() {
        return observation.leader();
    }
}
