package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.storage.OrphanedPods;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeAccessTest {
    private static final String STORAGE = "storage: {size: 4Gi},";
    private static final String KEY = "secret: {secretName: key, defaultMode: 256}";
    private static final String NFS = "nfs: {server: s, path: /p}";
    private static final String CLAIMS =
            "volumeClaimTemplates: [{metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}],";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            emptyDir: {}                                                          | {}                   | 10001 | 10001
            configMap: {name: c}                                                  | {runAsUser: 7}       | 7     | 7
            secret: {secretName: key, defaultMode: 288}                           | {}                   | 10001 | 10001
            secret: {secretName: key, defaultMode: 256}                           | {}                   |       | 0
            configMap: {name: c, items: [{key: k, path: p, mode: 384}]}           | {}                   |       | 0
            projected: {sources: [{secret: {items: [{key: k, path: p, mode: 256}]}}]} | {}               |       | 0
            persistentVolumeClaim: {claimName: c}                                 | {}                   |       | 0
            persistentVolumeClaim: {claimName: c}                                 | {fsGroup: 7}         | 7     | 10001
            persistentVolumeClaim: {claimName: c}                                 | {runAsNonRoot: true} | 10001 | 10001
            persistentVolumeClaim: {claimName: c}                                 | {runAsUser: 7}       | 7     | 7
            secret: {secretName: key, defaultMode: 256}                           | {runAsNonRoot: true} | 10001 | 10001
            csi: {driver: d}                                                      | {runAsNonRoot: true} | 10001 | 10001
            csi: {driver: d}                                                      | {}                   |       | 0
            csi: {driver: d, readOnly: true}                                      | {}                   | 10001 | 10001
            persistentVolumeClaim: {claimName: c, readOnly: true}                 | {}                   | 10001 | 10001
            nfs: {server: s, path: /p}                                            | {}                   | 10001 | 10001
            image: {reference: model}                                             | {}                   | 10001 | 10001
            """)
    void theAgentGetsAGroupOrRootAndIsRootOnlyToSpareTheOwnersFiles(
            String volume, String pod, Long fsGroup, long user) {
        StatefulSet before = running(cluster("", volume, pod));

        PodSpec after = pod(cluster(STORAGE, volume, pod).with(Optional.of(before)));

        assertThat(fsGroup(after)).isEqualTo(fsGroup);
        assertThat(agent(after).getRunAsUser()).isEqualTo(user);
        assertThat(agent(after).getCapabilities().getAdd()).hasSize(user == 0 ? 1 : 0);
    }

    @Test
    void claimTemplatesHoldTheOwnersFilesToo() {
        assertThat(fsGroup(pod(cluster(STORAGE + CLAIMS, "emptyDir: {}", "{}"))))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {runAsNonRoot: true} | {}                   | 10001 | 10001
            {runAsUser: 7}       | {}                   | 7     | 7
            {runAsUser: 0}       | {runAsNonRoot: true} |       | 0
            """)
    void anAgentWhoseUserIsSetCanWriteToo(String agent, String pod, Long fsGroup, long user) {
        PodSpec made = pod(cluster(STORAGE + "agent: {securityContext: " + agent + "},", KEY, pod));

        assertThat(fsGroup(made)).isEqualTo(fsGroup);
        assertThat(agent(made).getRunAsUser()).isEqualTo(user);
    }

    @Test
    void aReleaseGetsWhatANewClusterWithItsManifestGets() {
        List<ClusterModel> releases = List.of(
                cluster(STORAGE, "emptyDir: {}", "{}"),
                cluster(STORAGE, KEY, "{}"),
                cluster(STORAGE, KEY, "{runAsNonRoot: true}"),
                cluster(STORAGE, KEY, "{fsGroup: 7}"),
                cluster(STORAGE + CLAIMS, "emptyDir: {}", "{}"),
                cluster(STORAGE + CLAIMS, "emptyDir: {}", "{runAsNonRoot: true}"));

        for (ClusterModel earlier : releases) {
            assertThat(releases)
                    .allSatisfy(later -> assertThat(pod(later.with(Optional.of(running(earlier)))))
                            .isEqualTo(pod(later)));
        }
    }

    @Test
    void anUpgradeOfTheOperatorLeavesARootAgentUntilTheNextRelease() {
        ClusterModel model = cluster(STORAGE, NFS, "{}");
        StatefulSet stored = running(cluster(STORAGE, KEY, "{}"));
        stored.getSpec().getTemplate().setMetadata(PodTemplate.metadata(model));

        PodSpec upgraded = pod(model.with(Optional.of(stored)));
        PodSpec released = pod(model.withAgentImage("next").with(Optional.of(stored)));

        assertThat(fsGroup(upgraded)).isNull();
        assertThat(agent(upgraded))
                .isEqualTo(agent(stored.getSpec().getTemplate().getSpec()));
        assertThat(agent(released)).isEqualTo(agent(pod(model)));
    }

    @Test
    void theFsGroupOfAnEarlierReleaseStaysAlsoWhileTheStatefulSetIsRecreated() {
        ClusterModel model = cluster(STORAGE, KEY, "{}");
        StatefulSet earlier = running(cluster(STORAGE, KEY, "{fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch}"));
        PodSpec pod = earlier.getSpec().getTemplate().getSpec();
        var orphan =
                new PodBuilder().withNewMetadata().endMetadata().withSpec(pod).build();

        assertThat(pod(model.with(Optional.of(earlier)))).isEqualTo(pod);
        assertThat(fsGroup(pod(model.withAgentImage("next").with(Optional.of(earlier)))))
                .isEqualTo(10_001);
        assertThat(pod(OrphanedPods.asWorkloadOf(model, List.of(orphan)))).isEqualTo(pod);
    }

    private static ClusterModel cluster(String fields, String volume, String pod) {
        return model(
                "{stage: 0, %s template: {spec: {securityContext: %s, containers: [{name: w, image: w}], volumes: [{name: own, %s}]}}}"
                        .formatted(fields, pod, volume));
    }

    private static StatefulSet running(ClusterModel model) {
        StatefulSet workload = DesiredStatefulSet.of(model);
        workload.setStatus(new StatefulSetStatusBuilder().withReplicas(3).build());
        return workload;
    }

    private static PodSpec pod(ClusterModel model) {
        return PodTemplate.of(model).getSpec();
    }

    private static Long fsGroup(PodSpec pod) {
        return Optional.ofNullable(pod.getSecurityContext())
                .map(PodSecurityContext::getFsGroup)
                .orElse(null);
    }

    private static SecurityContext agent(PodSpec pod) {
        return PodAgent.in(pod).orElseThrow().getSecurityContext();
    }
}
