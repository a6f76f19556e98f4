package io.ringrift.operator.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.validation.AcceptedSpec;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateVolumeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                   | {}                   | {}                   | 0
            {runAsUser: 999}     | {runAsUser: 0}       | {}                   | 0
            {runAsNonRoot: true} | {}                   | {runAsUser: 0}       | 0
            {fsGroup: 999}       | {}                   | {}                   | 10001
            {runAsUser: 999}     | {}                   | {}                   | 999
            {}                   | {runAsNonRoot: true} | {}                   | 10001
            {}                   | {}                   | {runAsNonRoot: true} | 10001
            {}                   | {}                   | {runAsUser: 7}       | 7
            """)
    void theAgentIsRootOnlyIfThatIsNeededAndAllowed(String pod, String container, String agent, long user) {
        SecurityContext context =
                AgentContainer.of(model(agent), pod(pod, container)).getSecurityContext();

        assertThat(context.getRunAsUser()).isEqualTo(user);
        assertThat(context.getRunAsNonRoot()).isEqualTo(user != 0);
        assertThat(context.getCapabilities().getAdd()).hasSize(user == 0 ? 1 : 0);
    }

    @Test
    void theAgentKeepsItsUserWhenTheOwnerChangesTheirs() {
        PodSpec changed = pod("{runAsUser: 2}", "{}");
        changed.getInitContainers().add(AgentContainer.of(model("{}"), pod("{runAsUser: 1}", "{}")));

        assertThat(AgentContainer.of(model("{}"), changed).getSecurityContext().getRunAsUser())
                .isEqualTo(1);
    }

    @Test
    void eachPodMountsOnlyItsOwnDirectory() {
        assertThat(AgentVolumes.mounts(model("{}")))
                .filteredOn(mount -> mount.getName().equals("data"))
                .extracting(VolumeMount::getSubPathExpr)
                .containsExactly(".ringrift/demo/$(RINGRIFT_NODE_ID)");
    }

    @ParameterizedTest
    @CsvSource({"data, 0", "shared, 0", "typo, 1", "scratch, 1", "models, 1", "raw, 1"})
    void onlyAWritableClaimIsAccepted(String volume, int problems) {
        StatefulSet workload = Serialization.unmarshal("""
                metadata: {name: app}
                spec:
                  volumeClaimTemplates: [{metadata: {name: data}, spec: {}}, {metadata: {name: raw}, spec: {volumeMode: Block}}]
                  template:
                    spec:
                      volumes:
                        - {name: scratch, emptyDir: {}}
                        - {name: shared, persistentVolumeClaim: {claimName: a}}
                        - {name: models, persistentVolumeClaim: {claimName: b, readOnly: true}}
                """, StatefulSet.class);
        var cluster = Clusters.cluster("workloadRef: {name: app, stateVolume: " + volume + "}");

        assertThat(AcceptedSpec.of(cluster, Optional.of(workload), Clusters.IMAGE)
                        .problems())
                .hasSize(problems)
                .allMatch(problem -> problem.contains("set the field to data or shared"));
    }

    private static ClusterModel model(String agent) {
        return Clusters.model("{workloadRef: {name: app, stateVolume: data}, agent: {securityContext: " + agent + "}}");
    }

    private static PodSpec pod(String pod, String container) {
        return Serialization.unmarshal(
                "securityContext: " + pod + "\ncontainers: [{securityContext: " + container + "}]", PodSpec.class);
    }
}
