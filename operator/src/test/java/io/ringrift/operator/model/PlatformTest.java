package io.ringrift.operator.model;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.ImagePullPolicy;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.validation.PlatformProblems;
import io.ringrift.operator.workload.DesiredPodMonitor;
import io.ringrift.operator.workload.DesiredStatefulSet;
import io.ringrift.operator.workload.PodAnnotations;
import io.ringrift.operator.workload.PodTemplate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pods on platforms that are not plain. */
class PlatformTest {
    private static final Platform OPENSHIFT =
            new Platform(true, "cluster.local", List.of(), ImagePullPolicy.IF_NOT_PRESENT, Map.of(), "operators");
    private static final Platform PRIVATE_REGISTRY = new Platform(
            false, "cluster.local", List.of("pull", "mirror"), ImagePullPolicy.ALWAYS, Map.of(), "operators");
    private static final String WORK = "containers: [{name: work, image: work}]";

    /** Columns: the pod's context, the agent's in the resource, then user and group on a plain platform and on OpenShift; 0 stands for none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {}                                  | {}                             | 10001 | 10001 | 0     | 0
                    {runAsUser: 1000680000}             | {}                             | 1000680000 | 10001 | 1000680000 | 0
                    {runAsUser: 7, runAsGroup: 8}       | {}                             | 7     | 8     | 7     | 8
                    {runAsUser: 0}                      | {}                             | 10001 | 10001 | 10001 | 10001
                    {runAsUser: 7}                      | {runAsUser: 9, runAsGroup: 10} | 9     | 10    | 9     | 10
                    """)
    void theAgentTakesTheIdsThatFitThePod(
            String pod, String agent, long user, long group, long openShiftUser, long openShiftGroup) {
        ClusterModel model = model("{stage: 0, agent: {securityContext: " + agent + "}, template: {spec: {" + WORK
                + ", securityContext: " + pod + "}}}");

        assertIds(agent(model), user, group);
        assertIds(agent(model.on(OPENSHIFT)), openShiftUser, openShiftGroup);
    }

    private static void assertIds(SecurityContext context, long user, long group) {
        assertThat(context.getRunAsUser()).isEqualTo(user == 0 ? null : (Long) user);
        assertThat(context.getRunAsGroup()).isEqualTo(group == 0 ? null : (Long) group);
        assertThat(context.getRunAsNonRoot()).isTrue();
        assertThat(context.getCapabilities().getDrop()).containsExactly("ALL");
    }

    @Test
    void aVolumesGroupIsAssignedWhereIdsAre() {
        ClusterModel model = model("{stage: 0, storage: {size: 1Gi}}");

        assertThat(spec(model).getSecurityContext().getFsGroup()).isEqualTo(10_001);
        assertThat(spec(model.on(OPENSHIFT)).getSecurityContext()).isNull();
    }

    @Test
    void anAgentKeepsTheIdsThatItHasWrittenItsVolumeWith() {
        String storage = "{stage: 0, storage: {size: 1Gi}, template: {spec: {" + WORK + "%s}}}";
        StatefulSet before = DesiredStatefulSet.of(model(storage.formatted("")));
        ClusterModel edited = model(storage.formatted(", securityContext: {runAsUser: 1000}"));

        assertIds(agent(edited), 1000, 10_001);
        assertIds(agent(edited.with(Optional.of(withPods(before, 3)))), 10_001, 10_001);
        assertIds(agent(edited.with(Optional.of(withPods(before, 0)))), 1000, 10_001);
    }

    private static StatefulSet withPods(StatefulSet workload, int pods) {
        return new StatefulSetBuilder(workload)
                .withNewStatus()
                .withReplicas(pods)
                .endStatus()
                .build();
    }

    @Test
    void whatTheUserSaysOfTheAgentsContextReplacesOursFieldByField() {
        SecurityContext context =
                agent(model("{stage: 0, agent: {securityContext: {seccompProfile: {type: Unconfined}}}}"));

        assertThat(context.getSeccompProfile().getType()).isEqualTo("Unconfined");
        assertThat(context.getReadOnlyRootFilesystem()).isTrue();
        assertThat(context.getRunAsUser()).isEqualTo(10_001);
    }

    @Test
    void podsOnTheHostsNetworkFindEachOtherByName() {
        assertThat(spec(model("{stage: 0, template: {spec: {hostNetwork: true}}}"))
                        .getDnsPolicy())
                .isEqualTo("ClusterFirstWithHostNet");
        assertThat(spec(model("{stage: 0, template: {spec: {hostNetwork: true, dnsPolicy: None}}}"))
                        .getDnsPolicy())
                .isEqualTo("None");
        assertThat(spec(model("")).getDnsPolicy()).isNull();
    }

    @Test
    void everyPodPullsAsTheOperatorWasToldAndAsItsTemplateSays() {
        ClusterModel model = model("{stage: 0, agent: {image: example.com/agent}, template: {spec: {" + WORK
                        + ", imagePullSecrets: [{name: own}, {name: pull}]}}}")
                .on(PRIVATE_REGISTRY);

        assertThat(spec(model).getImagePullSecrets())
                .extracting(LocalObjectReference::getName)
                .containsExactly("own", "pull", "mirror");
        assertThat(agentOf(model).getImagePullPolicy()).isEqualTo("Always");
        assertThat(agentOf(model("{stage: 0, agent: {imagePullPolicy: Never}}").on(PRIVATE_REGISTRY))
                        .getImagePullPolicy())
                .isEqualTo("Never");
    }

    @Test
    void noPlatformRollsAPod() {
        ClusterModel model = model("{stage: 0, storage: {size: 1Gi}}");
        StatefulSet before = DesiredStatefulSet.of(model);

        assertThat(digest(model.on(OPENSHIFT).with(Optional.of(before))))
                .isEqualTo(digest(model.on(PRIVATE_REGISTRY)))
                .isEqualTo(digest(model));
    }

    @Test
    void meshesLeaveTheAgentsPortsAloneBesideThoseOfTheUser() {
        String ours = "traffic.sidecar.istio.io/excludeInboundPorts";
        String annotated = "{stage: 0, template: {metadata: {annotations: {" + ours + ": '9000'}}}}";

        assertThat(annotations(model("")))
                .containsEntry(ours, "8770,4321")
                .containsEntry("config.linkerd.io/skip-outbound-ports", "8770,4321");
        assertThat(annotations(model(annotated)))
                .containsEntry(ours, "9000,8770,4321")
                .containsEntry("config.linkerd.io/skip-inbound-ports", "8770,4321");
        assertThat(annotations(model(annotated.replace("9000", "")))).containsEntry(ours, "");
    }

    @Test
    void theOwnerOfAWorkloadIsToldWhatToSet() {
        StatefulSet theirs = Serialization.unmarshal("""
                metadata: {name: trainer}
                spec:
                  template:
                    metadata:
                      annotations: {config.linkerd.io/skip-inbound-ports: '25', config.linkerd.io/skip-outbound-ports: '4321, 25, 8770'}
                    spec: {hostNetwork: true, dnsPolicy: ClusterFirst}
                """, StatefulSet.class);

        assertThat(PlatformProblems.of(model(""), Optional.of(new ForeignWorkload.State.Invited(theirs))))
                .satisfiesExactly(
                        words -> assertThat(words)
                                .startsWith("StatefulSet trainer")
                                .endsWith("set dnsPolicy to ClusterFirstWithHostNet"),
                        words -> assertThat(words).endsWith("skip-inbound-ports: set it to \"25,8770,4321\""));
    }

    @Test
    void aResolverThatKnowsNoMemberIsNamed() {
        assertThat(PlatformProblems.of(model("{stage: 0, template: {spec: {dnsPolicy: Default}}}"), Optional.empty()))
                .singleElement()
                .asString()
                .endsWith("set dnsPolicy to ClusterFirst");
        assertThat(PlatformProblems.of(model("{stage: 0, template: {spec: {hostNetwork: true}}}"), Optional.empty()))
                .isEmpty();
    }

    @Test
    void theAgentsVolumesKeepNoNodeFromBeingGivenUp() {
        String annotated = "{stage: 0, storage: {size: 1Gi}, template: {metadata: {annotations: {"
                + PodAnnotations.EVICTABLE_VOLUMES + ": 'scratch, cache'}}}}";

        assertThat(annotations(model("")))
                .containsEntry(PodAnnotations.EVICTABLE_VOLUMES, "ringrift-data,ringrift-tmp,ringrift-no-token");
        assertThat(annotations(model(annotated)))
                .containsEntry(PodAnnotations.EVICTABLE_VOLUMES, "scratch,cache,ringrift-tmp,ringrift-no-token");
    }

    @Test
    void votersKeepApartUnlessTheUserHasSaidWhoDoes() {
        Affinity unsaid = spec(model("{stage: 0, template: {spec: {affinity: {nodeAffinity: {}}}}}"))
                .getAffinity();
        Affinity said = spec(model("{stage: 0, template: {spec: {affinity: {podAntiAffinity: {}}}}}"))
                .getAffinity();

        assertThat(unsaid.getNodeAffinity()).isNotNull();
        assertThat(unsaid.getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .filteredOn(term -> term.getPodAffinityTerm()
                        .getLabelSelector()
                        .getMatchLabels()
                        .equals(Map.of("ringrift.io/cluster", "demo", "ringrift.io/voter", "true")))
                .extracting(term -> term.getPodAffinityTerm().getTopologyKey())
                .containsExactlyInAnyOrder("kubernetes.io/hostname", "topology.kubernetes.io/zone");
        assertThat(said.getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .isEmpty();
    }

    @Test
    void newClaimsAreNotTakenForAnApplicationsAndOldOnesStayAsTheyAre() {
        ClusterModel model = model("{stage: 0, storage: {size: 1Gi}}");
        StatefulSet now = DesiredStatefulSet.of(model);
        StatefulSet old = new StatefulSetBuilder(now)
                .editSpec()
                .editVolumeClaimTemplate(0)
                .editMetadata()
                .addToLabels("app.kubernetes.io/instance", "demo")
                .withAnnotations(null)
                .endMetadata()
                .endVolumeClaimTemplate()
                .endSpec()
                .build();

        assertThat(now.getSpec().getVolumeClaimTemplates().getFirst().getMetadata())
                .satisfies(claim -> assertThat(claim.getLabels()).doesNotContainKey("app.kubernetes.io/instance"))
                .satisfies(claim -> assertThat(claim.getAnnotations())
                        .containsEntry("argocd.argoproj.io/sync-options", "Prune=false"));
        assertThat(DesiredStatefulSet.of(model.with(Optional.of(old))).getSpec().getVolumeClaimTemplates())
                .isEqualTo(old.getSpec().getVolumeClaimTemplates());
    }

    @Test
    void aPodMonitorHasTheLabelsThatPrometheusSelectsByAndKeepsOurs() {
        var platform = new Platform(
                false,
                "cluster.local",
                List.of(),
                ImagePullPolicy.IF_NOT_PRESENT,
                Map.of("release", "prometheus", "ringrift.io/cluster", "other", Labels.MANAGED_BY, "me"),
                "operators");

        assertThat(DesiredPodMonitor.of(model("").on(platform)).getMetadata().getLabels())
                .containsEntry("release", "prometheus")
                .containsEntry("ringrift.io/cluster", "demo")
                .containsEntry(Labels.MANAGED_BY, Labels.OPERATOR);
    }

    @Test
    void aWorkloadOfSomebodyElseIsTreatedTheSameAndKeepsWhatItsOwnerSays() {
        var model = model("{stage: 0, workloadRef: {name: trainer}}").on(PRIVATE_REGISTRY);
        StatefulSet theirs = new StatefulSetBuilder()
                .withNewMetadata()
                .withNamespace("games")
                .withName("trainer")
                .endMetadata()
                .withNewSpec()
                .withNewTemplate()
                .withNewMetadata()
                .addToAnnotations("config.linkerd.io/skip-inbound-ports", "9000")
                .endMetadata()
                .withNewSpec()
                .withNewSecurityContext()
                .withRunAsUser(7L)
                .endSecurityContext()
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();

        PodTemplateSpec applied =
                ForeignWorkload.withAgent(model, theirs).getSpec().getTemplate();

        assertThat(applied.getMetadata().getAnnotations())
                .containsEntry("config.linkerd.io/skip-outbound-ports", "8770,4321")
                .doesNotContainKey("config.linkerd.io/skip-inbound-ports");
        assertThat(applied.getSpec().getImagePullSecrets()).hasSize(2);
        assertThat(applied.getSpec()
                        .getInitContainers()
                        .getFirst()
                        .getSecurityContext()
                        .getRunAsUser())
                .isEqualTo(7);
    }

    private static SecurityContext agent(ClusterModel model) {
        return agentOf(model).getSecurityContext();
    }

    private static Container agentOf(ClusterModel model) {
        return ClusterModel.agentIn(DesiredStatefulSet.of(model)).orElseThrow();
    }

    private static PodSpec spec(ClusterModel model) {
        return PodTemplate.of(model).getSpec();
    }

    private static Map<String, String> annotations(ClusterModel model) {
        return PodTemplate.of(model).getMetadata().getAnnotations();
    }

    private static String digest(ClusterModel model) {
        return annotations(model).get(Labels.TEMPLATE);
    }
}
