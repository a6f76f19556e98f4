package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForeignBudgetTest {
    @Test
    void aBudgetCountsOnceKubernetesHasEvaluatedIt() {
        assertThat(among("[]")).isEmpty();
        assertThat(among("[{type: DisruptionAllowed, reason: SyncFailed}]"))
                .singleElement()
                .matches(ForeignBudget::failing);
    }

    private static List<ForeignBudget> among(String conditions) {
        String budget = """
                metadata: {name: mine}
                spec: {selector: {}, maxUnavailable: 1}
                status: {disruptionsAllowed: 0, expectedPods: 0, currentHealthy: 0, conditions: %s}
                """.formatted(conditions);
        return ForeignBudget.among(
                List.of(Serialization.unmarshal(budget, PodDisruptionBudget.class)),
                "gpu",
                List.of(Serialization.unmarshal("metadata: {name: gpu-a}", Pod.class)));
    }
}
