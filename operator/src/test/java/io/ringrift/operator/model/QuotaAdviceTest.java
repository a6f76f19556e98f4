package io.ringrift.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuotaAdviceTest {
    private static final String REFUSED = "pods \"demo-0\" is forbidden: failed quota: team: must specify ";

    @Test
    void namesTheFieldOnlyForTheOperatorsOwnContainers() {
        assertThat(QuotaAdvice.addTo(REFUSED + "limits.cpu for: main,ringrift-agent; limits.memory for: main"))
                .contains("Set spec.agent.resources.limits.cpu in", "LimitRange");
        assertThat(QuotaAdvice.addTo(REFUSED + "limits.cpu for: save")).contains("spec.agent.resources.limits.cpu");
        assertThat(QuotaAdvice.addTo(REFUSED + "limits.cpu for: saver,restore-wait"))
                .doesNotContain("spec.agent");
    }
}
