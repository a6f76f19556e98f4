package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadStateTest {
    @Test
    void aPodWithOnlyItsAgentLacksNothing() {
        assertThat(runs("status: {containerStatuses: [{name: ringrift-agent}]}"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"null, 0, false", "null, 1, false", "Never, 0, true", "OnFailure, 0, true", "Never, 1, false"})
    void aContainerThatHasEndedIsDownUnlessItHasFinishedForGood(String policy, int exitCode, boolean runs) {
        assertThat(runs("""
                spec: {containers: [{name: w, restartPolicy: %s}]}
                status: {containerStatuses: [{name: w, state: {terminated: {exitCode: %d}}}]}
                """.formatted(policy, exitCode))).isEqualTo(runs);
    }

    private static boolean runs(String pod) {
        return WorkloadState.of(Serialization.unmarshal(pod, Pod.class)).running();
    }
}
