package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodTroubleTest {
    @ParameterizedTest
    @CsvSource({"ringrift-agent, 3 (out of memory)", "app, 3"})
    void onlyTheAgentsExitCodeMeansAFullHeap(String container, String explained) {
        Pod pod = Serialization.unmarshal(
                "status: {containerStatuses: [{name: %s, lastState: {terminated: {exitCode: 3, reason: Error}}}]}"
                        .formatted(container),
                Pod.class);

        assertThat(PodTrouble.of(pod)).hasValue("container " + container + " terminated with exit code " + explained);
    }
}
