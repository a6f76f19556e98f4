package io.ringrift.operator.disruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.Clusters;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScaleInTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | {stage: 4, rollout: {voters: [demo-0]}}
            5 | {stage: 4, rollout: {voters: [demo-4]}}
            6 | {stage: 4, rollout: {voters: [demo-0], nextVoters: [demo-5]}}
            7 | {stage: 4, rollout: {voters: [demo-0]}, work: {members: 7}}
            5 | {stage: 2, rollout: {from: 2, to: 3, voters: [demo-4]}}
            5 | {stage: 2, rollout: {from: 3, to: 2, voters: [demo-4]}}
            3 | {stage: 2, rollout: {voters: [demo-4], nextVoters: [demo-5]}}
            8 | {stage: 2, rollout: {voters: [demo-0]}, suspension: {since: x, copies: [{pod: demo-7}]}}
            """)
    void keepsEveryMemberThatTheStatusNeeds(int members, String status) {
        RingRiftCluster cluster = Clusters.cluster("{stage: 2, replicas: 3}");
        cluster.setStatus(Serialization.unmarshal("---\n" + status, RingRiftClusterStatus.class));

        assertThat(ScaleIn.members(cluster)).hasSize(members);
    }
}
