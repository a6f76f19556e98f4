package io.ringrift.operator.model;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.workload.DesiredStatefulSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnpublishedImageTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                     | Never
            {image: 'ringrift/agent@sha256:0'}     | Never
            {imagePullPolicy: IfNotPresent}        | IfNotPresent
            {image: 'docker.io/ringrift/agent:1'}  | IfNotPresent
            {image: 'someone/ringrift-agent:1'}    | IfNotPresent
            """)
    void isNotPulledUnlessTheResourceSaysSo(String agent, String policy) {
        assertThat(policy(DesiredStatefulSet.of(model("{stage: 0, agent: " + agent + "}"))))
                .isEqualTo(policy);
    }

    @Test
    void anExistingTemplateStaysUntilItsImageChanges() {
        StatefulSet earlier = DesiredStatefulSet.of(model(""));
        ClusterModel.agentIn(earlier).orElseThrow().setImagePullPolicy("IfNotPresent");
        ClusterModel upgraded = model("").with(Optional.of(earlier));

        assertThat(DesiredStatefulSet.of(upgraded).getSpec().getTemplate())
                .isEqualTo(earlier.getSpec().getTemplate());
        assertThat(policy(DesiredStatefulSet.of(upgraded.withAgentImage("ringrift/agent:2"))))
                .isEqualTo("Never");
    }

    @Test
    void aNodeWithoutTheImageIsExplainedWithWhatToSet() {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("demo-0")
                .withUid("uid")
                .withCreationTimestamp("2026-01-01T00:00:00Z")
                .endMetadata()
                .withSpec(
                        DesiredStatefulSet.of(model("")).getSpec().getTemplate().getSpec())
                .withNewStatus()
                .addNewContainerStatus()
                .withName(PodAgent.CONTAINER)
                .withRestartCount(0)
                .withReady(false)
                .withNewState()
                .withNewWaiting("not present", "ErrImageNeverPull")
                .endState()
                .endContainerStatus()
                .endStatus()
                .build();

        assertThat(PodObservation.of(pod).trouble().orElseThrow()).contains(Clusters.IMAGE, "agent.image.registry");
    }

    private static String policy(StatefulSet workload) {
        return ClusterModel.agentIn(workload).orElseThrow().getImagePullPolicy();
    }
}
