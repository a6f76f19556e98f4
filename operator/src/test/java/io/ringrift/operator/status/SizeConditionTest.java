package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.ringrift.operator.api.AgentSpec;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeConditionTest {
    @ParameterizedTest
    @CsvSource({
        "    ,  500, True,  up to 500 members",
        "    ,  501, False, scale the pools or spec.replicas down to 500",
        "   4,  501, False, more than 500 members",
        "100m,   50, True,  up to 50 members",
        "100m,   51, False, Remove spec.agent.resources.limits.cpu",
        "   0,  500, True,  up to 500 members",
        "junk,  500, True,  up to 500 members"
    })
    void theSizeFollowsFromTheCpuLimit(String cpu, int members, String status, String words) {
        var resources = cpu == null
                ? null
                : new ResourceRequirementsBuilder()
                        .addToLimits("cpu", new Quantity(cpu, ""))
                        .build();
        Conditions conditions = new Conditions(List.of(), 1, Instant.EPOCH);

        SizeCondition.put(conditions, new AgentSpec(null, resources, null, null, null, null), members);

        Condition condition = conditions.list().getFirst();
        assertThat(condition.getStatus()).isEqualTo(status);
        assertThat(condition.getMessage()).contains(words);
    }
}
