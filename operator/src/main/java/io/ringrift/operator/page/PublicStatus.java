package io.ringrift.operator.page;

import io.ringrift.operator.api.AcceptedSpecStatus;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RingRiftClusterStatusBuilder;

/** Selects the status fields that the page serves. Its readers may have no right to read the resource. */
final class PublicStatus {
    private PublicStatus() {}

    static RingRiftClusterStatus of(RingRiftClusterStatus status) {
        AcceptedSpecStatus accepted = status.acceptedSpec();
        return RingRiftClusterStatusBuilder.builder()
                .observedGeneration(status.observedGeneration())
                .stage(status.stage())
                .phase(status.phase())
                .summary(status.summary())
                .rollout(status.rollout())
                .membership(status.membership())
                .consensus(status.consensus())
                .replicatedState(status.replicatedState())
                .work(status.work())
                .disruptions(status.disruptions())
                .suspension(status.suspension())
                .backup(status.backup())
                .drills(status.drills())
                .replicas(status.replicas())
                .readyReplicas(status.readyReplicas())
                .selector(status.selector())
                .lastGoodStage(status.lastGoodStage())
                .agentImage(status.agentImage())
                .correctable(status.correctable())
                .history(status.history())
                .conditions(status.conditions())
                .acceptedSpec(accepted == null ? null : new AcceptedSpecStatus(accepted.stage(), null))
                .build();
    }
}
