package io.ringrift.operator.podupdate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequiredAffinityTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | {matchExpressions: [{key: gpus, operator: In, values: ["4"]}]}
            false | {matchExpressions: [{key: gpus, operator: Exists}, {key: spot, operator: Exists}]}
            true  | {matchExpressions: [{key: spot, operator: NotIn, values: [a]}]}
            false | {matchExpressions: [{key: gpus, operator: DoesNotExist}]}
            true  | {matchExpressions: [{key: gpus, operator: Lt, values: ["10"]}]}
            false | {matchExpressions: [{key: spot, operator: Gt, values: ["1"]}]}
            false | {matchFields: [{key: metadata.name, operator: NotIn, values: [node]}]}
            false | {}
            true  | {}, {matchFields: [{key: metadata.name, operator: In, values: [node]}]}
            """)
    void oneTermMustHoldWithAllItsRules(boolean allowed, String terms) {
        PodSpec pod = Serialization.unmarshal(
                "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: ["
                        + terms + "]}}}",
                PodSpec.class);

        assertThat(RequiredAffinity.allows(pod, "node", Map.of("gpus", "4"))).isEqualTo(allowed);
    }
}
