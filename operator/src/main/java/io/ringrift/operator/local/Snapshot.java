package io.ringrift.operator.local;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import java.util.Optional;

/**
 * The result of one reconciliation.
 *
 * @param resource with its status; it is not changed afterwards
 * @param phase that of the roll-out
 */
record Snapshot(RingRiftCluster resource, Phase phase, ClusterObservation seen, RuntimeDocuments documents) {

    boolean isAtWantedStage() {
        return phase == Phase.STABLE
                && resource.getSpec().stage().equals(resource.knownStatus().stage());
    }

    /** Whether the roll-out has reached its stage, has failed or is paused. */
    boolean isSettled() {
        return isAtWantedStage() || phase == Phase.DEGRADED || phase == Phase.PAUSED;
    }

    /** Whether the leader's own agent says that it leads. Other agents may still name one that was killed. */
    boolean hasLeader() {
        return seen.leader()
                .filter(leader -> seen.report(leader)
                        .filter(report -> report.leader().equals(seen.leader()))
                        .isPresent())
                .isPresent();
    }

    /** Whether all agents follow a leader that the protocol of the wanted stage has elected. */
    boolean isLedAsConfigured() {
        String source = resource.getSpec().modesAt(resource.getSpec().stage()).raftDecides() ? "raft" : "bully";
        return seen.reports().stream().allMatch(report -> report.source().equals(Optional.of(source)));
    }

    /** Whether the member answers, and all agents agree that it is alive. */
    boolean hasJoined(String member) {
        return seen.report(member).isPresent()
                && seen.reports().stream()
                        .allMatch(report -> "ALIVE".equals(report.view().get(member)));
    }
}
