package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AgentRestartsTest {
    @Test
    void countsASidecarAndAnAgentWithoutAWorkload() {
        List<Pod> pods = List.of(
                pod("sidecar", """
                        {initContainerStatuses: [{name: ringrift-agent, restartCount: 1}],
                         containerStatuses: [{name: workload, restartCount: 7}]}"""),
                pod("alone", "{containerStatuses: [{name: ringrift-agent, restartCount: 2}]}"),
                pod("pending", "null"));

        assertThat(AgentRestarts.of(pods)).isEqualTo(Map.of("sidecar", 1, "alone", 2));
    }

    private static Pod pod(String name, String status) {
        return new KubernetesSerialization()
                .unmarshal("apiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\nstatus: " + status, Pod.class);
    }
}
