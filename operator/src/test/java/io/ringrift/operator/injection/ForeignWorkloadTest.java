package io.ringrift.operator.injection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import org.junit.jupiter.api.Test;

class ForeignWorkloadTest {
    private final ClusterModel model = Clusters.model("{stage: 4, workloadRef: {kind: StatefulSet, name: theirs}}");
    private final StatefulSet applied = ForeignWorkload.withAgent(
            model,
            Serialization.unmarshal(
                    "---\n{metadata: {name: theirs}, spec: {template: {metadata: {}, spec: {}}}}", StatefulSet.class));

    @Test
    void anAgentThatWasRestoredFromAnotherNamespaceIsAppliedAgain() {
        assertThat(ForeignWorkload.isApplied(model, applied)).isTrue();
        assertThat(ForeignWorkload.isApplied(model, withClusterName("old/" + model.name())))
                .isFalse();
    }

    @Test
    void aNameThatTheOwnerHasChosenStays() {
        assertThat(ForeignWorkload.isApplied(model, withClusterName("ours"))).isTrue();
    }

    private StatefulSet withClusterName(String name) {
        return Serialization.unmarshal(
                Serialization.asJson(applied).replace('"' + model.qualifiedName() + '"', '"' + name + '"'),
                StatefulSet.class);
    }
}
