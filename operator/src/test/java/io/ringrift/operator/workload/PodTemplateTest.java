package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.TemplateDigest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodTemplateTest {

    private static final String WORKLOAD = """
            stage: 0
            template:
              metadata:
                labels: {app.kubernetes.io/name: trainer, team: red, ringrift.io/role: leader}
                annotations: {note: keep, ringrift.io/rollout: pause}
              spec:
                initContainers: [{name: fetch, image: fetch}]
                containers:
                  - name: trainer
                    image: trainer
                    env: [{name: MY_URL, value: "$(RINGRIFT_URL)/leader"}]
                    ports: [{containerPort: 9000}]
                  - name: other
                    image: other
                    env: [{name: RINGRIFT_URL, value: "http://elsewhere"}]
                volumes: [{name: scratch, emptyDir: {}}]
            """;

    @Test
    void withAWorkloadTheAgentIsTheFirstInitContainerAndLivesAsLongAsThePod() {
        PodSpec pod = pod(WORKLOAD);

        assertThat(names(pod.getInitContainers())).containsExactly("ringrift-agent", "fetch");
        assertThat(pod.getInitContainers().getFirst().getRestartPolicy()).isEqualTo("Always");
        assertThat(names(pod.getContainers())).containsExactly("trainer", "other");
    }

    @Test
    void withoutAWorkloadTheAgentIsTheContainer() {
        for (String spec :
                List.of("", "{stage: 0, template: {}}", "{stage: 0, template: {spec: {nodeSelector: {a: b}}}}")) {
            PodSpec pod = pod(spec);

            assertThat(names(pod.getContainers())).as(spec).containsExactly("ringrift-agent");
            assertThat(pod.getContainers().getFirst().getRestartPolicy()).isNull();
            assertThat(pod.getInitContainers()).isEmpty();
        }
    }

    @Test
    void theUsersLabelsStayAndOursWin() {
        PodTemplateSpec template = PodTemplate.of(model(WORKLOAD));

        assertThat(template.getMetadata().getLabels())
                .containsEntry("team", "red")
                .containsEntry("app.kubernetes.io/name", "trainer")
                .containsEntry("app.kubernetes.io/instance", "demo")
                .containsEntry("ringrift.io/cluster", "demo")
                .doesNotContainKey("ringrift.io/role");
        assertThat(template.getMetadata().getAnnotations())
                .containsEntry("note", "keep")
                .containsKey("ringrift.io/template")
                .doesNotContainKey("ringrift.io/rollout");
    }

    @Test
    void whatAUserSaysAboutAPodIsInItsDigestAndNothingElse() {
        String digest = TemplateDigest.of(model(WORKLOAD));

        assertThat(TemplateDigest.of(model(WORKLOAD.replace("stage: 0", "stage: 3"))))
                .isEqualTo(digest);
        assertThat(TemplateDigest.of(model("{stage: 0, agent: {resources: {requests: {cpu: 1000m}}}}")))
                .as("quantities as they are stored")
                .isEqualTo(TemplateDigest.of(model("{stage: 0, agent: {resources: {requests: {cpu: 1}}}}")))
                .isNotEqualTo(TemplateDigest.of(model("{stage: 0, agent: {resources: {requests: {cpu: 2}}}}")));
        assertThat(TemplateDigest.of(model("{stage: 0, agent: {image: other}}")))
                .isNotEqualTo(TemplateDigest.of(model("")));
        assertThat(TemplateDigest.of(model(WORKLOAD.replace("keep", "changed"))))
                .isNotEqualTo(digest);
    }

    @Test
    void aSpecWithoutWorkSettingsHasTheDigestOfEarlierVersions() {
        // Otherwise an upgrade of the operator would retry every rollout that has failed.
        assertThat(Serialization.asJson(Clusters.cluster("stage: 3").getSpec())).doesNotContain("\"work\"");
    }

    @Test
    void theWorkloadIsToldHowToReachItsAgentUnlessItSaysSoItself() {
        PodSpec pod = pod(WORKLOAD);
        List<EnvVar> trainer = pod.getContainers().getFirst().getEnv();

        assertThat(trainer)
                .extracting(EnvVar::getName)
                .as("before the user's, which refer to it")
                .containsExactly(
                        "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE",
                        "RINGRIFT_URL",
                        "RINGRIFT_CLUSTER_AUTH_TOKEN",
                        "RINGRIFT_NODE_ID",
                        "MY_URL");
        assertThat(trainer.getFirst().getValue()).isEqualTo("/etc/ringrift/token-ring/token");
        assertThat(pod.getContainers().getFirst().getVolumeMounts()).contains(AgentVolumes.tokenRing());
        assertThat(trainer.get(1).getValue()).isEqualTo("http://127.0.0.1:8770");
        assertThat(trainer.get(2).getValueFrom().getSecretKeyRef().getName()).isEqualTo("demo-credential");
        assertThat(trainer.get(2).getValueFrom().getSecretKeyRef().getKey()).isEqualTo("token");
        assertThat(trainer.get(3).getValueFrom().getFieldRef().getFieldPath()).isEqualTo("metadata.name");
        assertThat(pod.getContainers().get(1).getEnv())
                .filteredOn(variable -> variable.getName().equals("RINGRIFT_URL"))
                .singleElement()
                .extracting(EnvVar::getValue)
                .isEqualTo("http://elsewhere");
        assertThat(pod.getInitContainers().get(1).getEnv())
                .extracting(EnvVar::getName)
                .contains("RINGRIFT_URL");
    }

    @Test
    void aWorkloadWithItsOwnTokenOrMountGetsNoTokenFile() {
        for (String own : List.of(
                "env: [{name: RINGRIFT_CLUSTER_AUTH_TOKEN, value: mine}]",
                "env: [{name: RINGRIFT_CLUSTER_AUTH_TOKEN_FILE, value: /mine}]",
                "volumeMounts: [{name: mine, mountPath: /etc/ringrift}]")) {
            PodSpec pod = pod("{stage: 0, template: {spec: {containers: [{name: w, image: w, " + own + "}]}}}");

            assertThat(pod.getContainers().getFirst().getVolumeMounts())
                    .as(own)
                    .doesNotContain(AgentVolumes.tokenRing());
            assertThat(pod.getContainers().getFirst().getEnv())
                    .extracting(EnvVar::getValue)
                    .doesNotContain("/etc/ringrift/token-ring/token");
        }
    }

    @Test
    void theAgentIsToldOnlyWhatIsFixedForThePodsLife() {
        Map<String, String> environment =
                agent("{stage: 4, ports: {http: 1001, swim: 1002, raft: 1003}}").getEnv().stream()
                        .collect(Collectors.toMap(EnvVar::getName, PodTemplateTest::valueOrField));

        assertThat(environment)
                .isEqualTo(Map.ofEntries(
                        Map.entry("RINGRIFT_NODE_ID", "metadata.name"),
                        Map.entry("RINGRIFT_ADVERTISE_HOST", "status.podIP"),
                        Map.entry("RINGRIFT_CLUSTER_NAME", "games/demo"),
                        Map.entry("RINGRIFT_P2P_PORT", "1001"),
                        Map.entry("RINGRIFT_SWIM_PORT", "1002"),
                        Map.entry("RINGRIFT_RAFT_PORT", "1003"),
                        Map.entry("RINGRIFT_DATA_DIR", "/var/lib/ringrift"),
                        Map.entry("RINGRIFT_CONFIG_DIR", "/etc/ringrift/config"),
                        Map.entry("RINGRIFT_CLUSTER_AUTH_TOKEN_FILE", "/etc/ringrift/credential/token"),
                        Map.entry("RINGRIFT_TOKEN_RING_FILE", "/etc/ringrift/token-ring/ring"),
                        Map.entry("RINGRIFT_GOSSIP_KEYS_FILE", "/etc/ringrift/gossip/keys"),
                        Map.entry("RINGRIFT_TLS_DIR", "/etc/ringrift/tls")));
    }

    @Test
    void everyMountHasItsVolumeAndNoneIsBySubPath() {
        for (String spec : List.of("", "{stage: 0, security: {tls: false, gossipEncryption: false}}")) {
            PodSpec pod = pod(spec);
            assertThat(pod.getContainers().getFirst().getVolumeMounts())
                    .as(spec)
                    .allSatisfy(mount -> assertThat(mount.getSubPath()).isNull())
                    .extracting(VolumeMount::getName)
                    .containsExactlyElementsOf(
                            pod.getVolumes().stream().map(Volume::getName).toList());
        }
    }

    @Test
    void withoutTlsAndEncryptionNothingOfThemIsLeft() {
        Container agent = agent("{stage: 0, security: {tls: false, gossipEncryption: false}}");

        assertThat(agent.getEnv())
                .extracting(EnvVar::getName)
                .doesNotContain("JDK_JAVA_OPTIONS", "RINGRIFT_TLS_DIR", "RINGRIFT_GOSSIP_KEYS_FILE");
        assertThat(agent.getReadinessProbe().getHttpGet().getScheme()).isEqualTo("HTTP");
        assertThat(agent("").getReadinessProbe().getHttpGet().getScheme()).isEqualTo("HTTPS");
    }

    @Test
    void probesAskTheAgentItself() {
        Container agent = agent("");

        assertThat(agent.getStartupProbe().getHttpGet().getPath()).isEqualTo("/health/startup");
        assertThat(agent.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/health/ready");
        assertThat(agent.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/health/live");
        assertThat(agent.getLivenessProbe().getHttpGet().getPort().getStrVal()).isEqualTo("ringrift-http");
    }

    /** It starts with 2.5 s of processor time. */
    @Test
    void anAgentThatGetsAHundredthOfAProcessorIsNotKilled() {
        Probe startup = agent("").getStartupProbe();
        Probe liveness = agent("").getLivenessProbe();

        assertThat(startup.getFailureThreshold() * startup.getPeriodSeconds()).isGreaterThanOrEqualTo(600);
        assertThat(liveness.getFailureThreshold() * liveness.getTimeoutSeconds())
                .isGreaterThanOrEqualTo(300);
        assertThat(List.of(startup.getTimeoutSeconds(), liveness.getTimeoutSeconds()))
                .allMatch(seconds -> seconds >= 20);
    }

    @Test
    void theAgentFitsTheRestrictedPodSecurityStandard() {
        var context = agent("").getSecurityContext();

        assertThat(context.getRunAsNonRoot()).isTrue();
        assertThat(context.getRunAsUser()).isEqualTo(10_001);
        assertThat(context.getReadOnlyRootFilesystem()).isTrue();
        assertThat(context.getAllowPrivilegeEscalation()).isFalse();
        assertThat(context.getCapabilities().getDrop()).containsExactly("ALL");
        assertThat(context.getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    }

    @Test
    void resourcesOfTheUserReplaceOurs() {
        assertThat(agent("").getResources().getLimits().get("memory").toString())
                .isEqualTo("256Mi");
        assertThat(agent("{stage: 0, agent: {resources: {limits: {cpu: 1}}}}")
                        .getResources()
                        .getRequests())
                .isEmpty();
    }

    /** Half of a generous limit; of a small one what is left beside the heap. The image's own heap goes with the usual limit. */
    @ParameterizedTest
    @CsvSource({
        "256Mi,",
        "0.25Gi,",
        "64Mi, -Xmx32m",
        "128Mi, -Xmx32m",
        "192Mi, -Xmx96m",
        "512Mi, -Xmx256m -Xms16m -Xmn8m",
        "1G, -Xmx476m -Xms16m -Xmn8m",
        "4608Mi, -Xmx2304m -Xmn16m -XX:MaxNewSize=1152m -Xlog:gc+ergo=off -XX:-UseSerialGC -XX:+UseG1GC -XX:MaxGCPauseMillis=25"
    })
    void theHeapFollowsTheLimitOfMemory(String limit, String heap) {
        assertThat(agent("{stage: 0, agent: {resources: {limits: {memory: " + limit + "}}}}").getEnv().stream()
                        .filter(variable -> variable.getName().equals("_JAVA_OPTIONS"))
                        .map(EnvVar::getValue))
                .containsExactlyElementsOf(heap == null ? List.of() : List.of(heap));
    }

    @Test
    void aWorkloadGetsItsTokenAsKubernetesGivesItAndTheAgentNone() {
        assertThat(pod(WORKLOAD).getAutomountServiceAccountToken()).isNull();
        assertThat(pod(WORKLOAD.replace("spec:", "spec:\n    automountServiceAccountToken: false"))
                        .getAutomountServiceAccountToken())
                .isFalse();
        assertThat(pod("").getAutomountServiceAccountToken()).isFalse();

        PodSpec pod = pod(WORKLOAD);
        assertThat(pod.getInitContainers().getFirst().getVolumeMounts())
                .filteredOn(mount -> mount.getMountPath().equals("/var/run/secrets/kubernetes.io/serviceaccount"))
                .singleElement()
                .satisfies(mount -> assertThat(pod.getVolumes())
                        .filteredOn(volume -> volume.getName().equals(mount.getName()))
                        .singleElement()
                        .satisfies(volume -> assertThat(volume.getEmptyDir()).isNotNull()));
    }

    @Test
    void noServiceOfTheNamespaceBecomesAKeyOfTheAgent() {
        assertThat(pod(WORKLOAD).getEnableServiceLinks()).isFalse();
        assertThat(pod("{stage: 0, template: {spec: {enableServiceLinks: true}}}")
                        .getEnableServiceLinks())
                .isTrue();
    }

    @Test
    void thereIsAlwaysTimeToSayGoodbye() {
        assertThat(pod("").getTerminationGracePeriodSeconds()).isEqualTo(30);
        assertThat(pod("{stage: 0, template: {spec: {terminationGracePeriodSeconds: 1}}}")
                        .getTerminationGracePeriodSeconds())
                .isEqualTo(10);
        assertThat(pod("{stage: 0, template: {spec: {terminationGracePeriodSeconds: 600}}}")
                        .getTerminationGracePeriodSeconds())
                .isEqualTo(600);
    }

    @Test
    void aVolumeIsMadeWritableUnlessTheUserHasSaidForWhom() {
        assertThat(pod("").getSecurityContext()).isNull();
        var ours = pod("{stage: 0, storage: {size: 1Gi}, template: {spec: {securityContext: {runAsUser: 7}}}}")
                .getSecurityContext();
        assertThat(ours.getFsGroup()).as("the agent's, which is the pod's").isEqualTo(7);
        assertThat(ours.getRunAsUser()).isEqualTo(7);
        assertThat(pod("{stage: 0, storage: {size: 1Gi}}").getSecurityContext().getFsGroup())
                .isEqualTo(10_001);
        assertThat(pod("{stage: 0, storage: {size: 1Gi}, template: {spec: {securityContext: {fsGroup: 7}}}}")
                        .getSecurityContext()
                        .getFsGroup())
                .isEqualTo(7);
    }

    @Test
    void whatTheApiServerWouldFillIntoTheUsersPodIsSpelledOut() {
        PodSpec pod = pod("""
                stage: 0
                template:
                  spec:
                    containers:
                      - name: a
                        ports: [{containerPort: 9000}, {containerPort: 9001, protocol: UDP}]
                        env:
                          - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                          - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
                    volumes:
                      - {name: token, projected: {sources: [{serviceAccountToken: {path: token}}]}}
                """);
        Container container = pod.getContainers().getFirst();

        assertThat(container.getPorts().get(0).getProtocol()).isEqualTo("TCP");
        assertThat(container.getPorts().get(1).getProtocol()).isEqualTo("UDP");
        assertThat(container.getEnv().get(4).getValueFrom().getFieldRef().getApiVersion())
                .isEqualTo("v1");
        assertThat(container
                        .getEnv()
                        .get(5)
                        .getValueFrom()
                        .getResourceFieldRef()
                        .getDivisor()
                        .getAmount())
                .isEqualTo("0");
        assertThat(pod.getVolumes()
                        .getFirst()
                        .getProjected()
                        .getSources()
                        .getFirst()
                        .getServiceAccountToken()
                        .getExpirationSeconds())
                .isEqualTo(3600);
    }

    @Test
    void theUsersOwnTemplateIsNotTouched() {
        ClusterModel model = model(WORKLOAD);
        String before = model.spec().template().toString();

        PodTemplate.of(model);

        assertThat(model.spec().template()).hasToString(before);
    }

    private static String valueOrField(EnvVar variable) {
        return variable.getValue() != null
                ? variable.getValue()
                : variable.getValueFrom().getFieldRef().getFieldPath();
    }

    private static Container agent(String spec) {
        return pod(spec).getContainers().getFirst();
    }

    private static PodSpec pod(String spec) {
        return PodTemplate.of(model(spec)).getSpec();
    }

    private static List<String> names(List<Container> containers) {
        return containers.stream().map(Container::getName).toList();
    }
}
