package io.ringrift.e2e.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.ringrift.e2e.AgentUpdateCommand;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ChartTest {

    private static final String EVERYTHING = """
            replicas: 2
            rbac: {podMonitors: true, aggregateRoles: true}
            podDisruptionBudget: {enabled: true}
            networkPolicy: {enabled: true}
            metrics: {serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}, dashboard: {enabled: true}}
            """;
    private static final String TWO_NAMESPACES = "watch: {namespaces: [team-a, team-b]}";

    @ParameterizedTest
    @EnumSource
    void lintsStrictly(Renderer helm) {
        assertThat(helm.lint()).doesNotContain("[ERROR]", "[WARNING]");
    }

    @Test
    void bothMajorsOfHelmMakeTheSame() {
        for (String values : List.of("", EVERYTHING, TWO_NAMESPACES)) {
            assertThat(Rendered.by(Renderer.HELM_3, values).objects())
                    .containsExactlyInAnyOrderElementsOf(
                            Rendered.by(Renderer.HELM_4, values).objects());
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesAKubernetesWithoutNativeSidecars(Renderer helm) {
        assertThat(helm.render("", "1.29.0")).contains("kind: Deployment");
        assertThatThrownBy(() -> helm.render("", "1.28.15"))
                .isInstanceOf(Renderer.Refused.class)
                .hasMessageContaining("requires kubeVersion: >=1.29.0");
    }

    @Test
    void makesByDefaultWhatTheOperatorNeedsAndNoMore() {
        assertThat(Rendered.installed("").names())
                .containsExactly(
                        "ClusterRole /ringrift-operator",
                        "ClusterRole /ringrift-operator-edit",
                        "ClusterRole /ringrift-operator-nodes",
                        "ClusterRole /ringrift-operator-view",
                        "ClusterRoleBinding /ringrift-operator",
                        "ClusterRoleBinding /ringrift-operator-nodes",
                        "CustomResourceDefinition /ringriftclusters.ringrift.io",
                        "CustomResourceDefinition /ringriftpools.ringrift.io",
                        "Deployment ringrift-system/ringrift-operator",
                        "Pod ringrift-system/ringrift-operator-test",
                        "Role ringrift-system/ringrift-operator-lease",
                        "RoleBinding ringrift-system/ringrift-operator-lease",
                        "Service ringrift-system/ringrift-operator",
                        "ServiceAccount ringrift-system/ringrift-operator");
    }

    @Test
    void makesNoClusterWideRoleWhenNamespacesAreNamed() {
        var rendered = Rendered.of(TWO_NAMESPACES);

        assertThat(rendered.objects().stream().map(object -> object.path("kind").asText()))
                .doesNotContain("ClusterRole", "ClusterRoleBinding");
        assertThat(rendered.names())
                .contains(
                        "Role team-a/ringrift-operator",
                        "Role team-b/ringrift-operator",
                        "RoleBinding team-a/ringrift-operator",
                        "RoleBinding team-b/ringrift-operator");
        assertThat(rendered.env("QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES"))
                .isEqualTo("team-a,team-b");
    }

    @Test
    void grantsTheSameInANamespaceAsInAll() {
        var everywhere = Rendered.of("")
                .all("ClusterRole")
                .filter(role -> role.at("/metadata/name").asText().equals("ringrift-operator"))
                .findFirst()
                .orElseThrow();
        assertThat(Rendered.of(TWO_NAMESPACES)
                        .all("Role")
                        .filter(role -> role.at("/metadata/namespace").asText().startsWith("team-")))
                .hasSize(2)
                .allSatisfy(role -> assertThat(role.path("rules")).isEqualTo(everywhere.path("rules")));
    }

    @ParameterizedTest
    @EnumSource
    void grantsNothingByWildcard(Renderer helm) {
        for (String values : List.of("", EVERYTHING, TWO_NAMESPACES)) {
            assertThat(Rendered.by(helm, values).rules())
                    .isNotEmpty()
                    .noneMatch(rule -> rule.toString().contains("*"));
        }
    }

    @Test
    void canNeitherListNorWatchSecretsNorRaiseItsOwnRights() {
        var rules = Rendered.of(EVERYTHING).rules();

        assertThat(rules)
                .filteredOn(rule -> Rendered.texts(rule.path("resources")).contains("secrets"))
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(Rendered.texts(rule.path("verbs")))
                        .containsExactlyInAnyOrder("get", "create", "patch"));
        assertThat(rules.stream()
                        .flatMap(rule -> Rendered.stream(rule.path("verbs")))
                        .map(JsonNode::asText))
                .doesNotContain("escalate", "bind", "impersonate");
        assertThat(rules.stream()
                        .flatMap(rule -> Rendered.stream(rule.path("resources")))
                        .map(JsonNode::asText))
                .doesNotContain("pods/exec", "roles", "clusterroles", "serviceaccounts/token");
    }

    @Test
    void mayEvictPodsAndDeleteThemOnlyOneByOne() {
        var rules = Rendered.of(EVERYTHING).rules();

        assertThat(rules)
                .filteredOn(rule -> Rendered.texts(rule.path("resources")).contains("pods/eviction"))
                .isNotEmpty()
                .allSatisfy(
                        rule -> assertThat(Rendered.texts(rule.path("verbs"))).containsExactly("create"));
        assertThat(rules)
                .filteredOn(rule -> Rendered.texts(rule.path("resources")).contains("pods"))
                .isNotEmpty()
                .allSatisfy(
                        rule -> assertThat(Rendered.texts(rule.path("verbs"))).doesNotContain("deletecollection"));
    }

    @Test
    void anOperatorOfSomeNamespacesSeesNodesOnlyIfAskedTo() {
        assertThat(Rendered.of("watch: {namespaces: [a]}").rules().toString()).doesNotContain("nodes");
        assertThat(Rendered.of("{watch: {namespaces: [a]}, rbac: {watchNodes: true}}")
                        .rules()
                        .toString())
                .contains("nodes");
    }

    @Test
    void mayHoldOneLeaseOnly() {
        var rendered = Rendered.of("fullnameOverride: other");
        assertThat(rendered.env("RINGRIFT_LEASE_NAME")).isEqualTo("other");
        assertThat(rendered.rules())
                .filteredOn(rule -> Rendered.texts(rule.path("resources")).contains("leases"))
                .filteredOn(rule -> !Rendered.texts(rule.path("verbs")).equals(List.of("create")))
                .singleElement()
                .satisfies(rule ->
                        assertThat(Rendered.texts(rule.path("resourceNames"))).containsExactly("other"));
    }

    @Test
    void runsUnderTheRestrictedPodSecurityStandard() {
        var rendered = Rendered.installed("");
        var pods = List.of(rendered.operatorPod(), rendered.one("Pod").path("spec"));

        assertThat(pods).allSatisfy(pod -> {
            assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
            assertThat(pod.at("/securityContext/runAsUser").asInt()).isEqualTo(10001);
            assertThat(pod.at("/securityContext/seccompProfile/type").asText()).isEqualTo("RuntimeDefault");
            assertThat(pod.path("hostNetwork").asBoolean()).isFalse();
            assertThat(Rendered.stream(pod.path("containers"))).isNotEmpty().allSatisfy(container -> {
                var context = container.path("securityContext");
                assertThat(context.path("allowPrivilegeEscalation").asBoolean(true))
                        .isFalse();
                assertThat(context.path("readOnlyRootFilesystem").asBoolean()).isTrue();
                assertThat(Rendered.texts(context.at("/capabilities/drop"))).containsExactly("ALL");
            });
        });
    }

    @Test
    void testsByWhatTheImageHolds() throws IOException {
        var command = Rendered.texts(Rendered.installed("").one("Pod").at("/spec/containers/0/command"));
        assertThat(Files.readString(Tools.project("Dockerfile.operator")))
                .contains("ENTRYPOINT [\"" + command.getFirst() + "\"")
                .contains("\"" + command.get(command.indexOf("-cp") + 1) + "\"]");
        assertThat(Tools.project("operator/src/main/java")
                        .resolve(command.getLast().replace('.', '/') + ".java"))
                .exists();
    }

    @Test
    void takesImagesFromValues() {
        var byDefault = Rendered.of("");
        assertThat(byDefault.operator().path("image").asText()).isEqualTo("ringrift/operator:" + Tools.version());
        assertThat(byDefault.operator().path("imagePullPolicy").asText()).isEqualTo("Never");
        assertThat(byDefault.env("RINGRIFT_AGENT_IMAGE")).isEqualTo("ringrift/agent:" + Tools.version());

        String digest = "sha256:" + "0123456789abcdef".repeat(4);
        var ours = Rendered.of("""
                image: {registry: registry.example.com:5000, repository: mirror/operator, tag: "2", pullPolicy: Always}
                imagePullSecrets: [{name: pull}]
                agent: {image: {registry: registry.example.com, tag: ignored, digest: "%s"}}
                """.formatted(digest));
        assertThat(ours.operator().path("image").asText()).isEqualTo("registry.example.com:5000/mirror/operator:2");
        assertThat(ours.operator().path("imagePullPolicy").asText()).isEqualTo("Always");
        assertThat(ours.operatorPod().at("/imagePullSecrets/0/name").asText()).isEqualTo("pull");
        assertThat(ours.env("RINGRIFT_AGENT_IMAGE")).isEqualTo("registry.example.com/ringrift/agent@" + digest);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {pullPolicy: IfNotPresent}                  | Never
            {pullPolicy: Always, tag: other}            | Never
            {registry: docker.io}                       | IfNotPresent
            {repository: someone/ringrift-operator}     | IfNotPresent
            {repository: example.com/ringrift/operator} | IfNotPresent
            """)
    void asksDockerHubForNoNameThatNobodyChose(String image, String policy) {
        var rendered = Rendered.of("image: " + image);

        assertThat(rendered.operator().path("imagePullPolicy").asText()).isEqualTo(policy);
        assertThat(rendered.one("Deployment")
                        .at("/spec/template/metadata/annotations")
                        .toString()
                        .contains("set image.registry"))
                .isEqualTo(policy.equals("Never"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {tag: a}                                | example.com/team/ringrift/agent:a
            {tag: a, registry: example.org}         | example.org/ringrift/agent:a
            {tag: a, repository: someone/agent}     | someone/agent:a
            {tag: a, repository: example.org/agent} | example.org/agent:a
            """)
    void ourAgentComesFromTheOperatorsRegistryUnlessItsOwnIsNamed(String image, String reference) {
        String values = "{image: {registry: example.com/team}, agent: {image: " + image + "}}";

        assertThat(Rendered.of(values).env("RINGRIFT_AGENT_IMAGE")).isEqualTo(reference);
        assertThat(Renderer.notes(values)).doesNotContain("never pulled");
    }

    @Test
    void theOperatorLeavesADeadNodeWithinSecondsUnlessTheUserSaysOtherwise() {
        var pod = Rendered.installed(
                        "tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 60}]")
                .operatorPod();
        assertThat(pod.path("tolerations"))
                .map(toleration -> toleration.path("key").asText() + " " + toleration.path("tolerationSeconds"))
                .containsExactly(
                        "node.kubernetes.io/not-ready 60",
                        "node.kubernetes.io/unreachable 10",
                        "node.kubernetes.io/not-ready 10");
    }

    @Test
    void byDefaultTwoOperatorsPreferDifferentNodes() {
        var rendered = Rendered.installed("");
        var constraint = rendered.operatorPod().at("/topologySpreadConstraints/0");
        assertThat(rendered.one("Deployment").at("/spec/replicas").asInt()).isEqualTo(2);
        assertThat(constraint.path("topologyKey").asText()).isEqualTo("kubernetes.io/hostname");
        assertThat(constraint.path("whenUnsatisfiable").asText()).isEqualTo("ScheduleAnyway");
        assertThat(constraint.path("labelSelector"))
                .isEqualTo(rendered.one("Deployment").at("/spec/selector"));
    }

    @Test
    void aUsersConstraintForNodesReplacesTheCharts() {
        var pod = Rendered.installed("""
                topologySpreadConstraints:
                  - {maxSkew: 3, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}
                """).operatorPod();
        assertThat(pod.path("topologySpreadConstraints"))
                .map(constraint -> constraint.path("maxSkew").asInt())
                .containsExactly(3);
    }

    @Test
    void putsPlacementAndLabelsWhereTheyBelong() {
        var rendered = Rendered.installed("""
                labels: {team: platform}
                annotations: {example.com/owner: us}
                podLabels: {mesh: "off"}
                nodeSelector: {disk: fast}
                tolerations: [{key: dedicated, operator: Exists}]
                affinity: {podAntiAffinity: {}}
                topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
                priorityClassName: high
                logging: {level: DEBUG, format: json}
                extraEnv: [{name: JAVA_TOOL_OPTIONS, value: -Xmx100m}]
                """);
        assertThat(rendered.objects()).allSatisfy(object -> {
            assertThat(object.at("/metadata/labels/team").asText()).isEqualTo("platform");
            assertThat(object.at("/metadata/annotations")
                            .path("example.com/owner")
                            .asText())
                    .isEqualTo("us");
        });
        var pod = rendered.operatorPod();
        assertThat(pod.at("/nodeSelector/disk").asText()).isEqualTo("fast");
        assertThat(pod.at("/tolerations/0/key").asText()).isEqualTo("dedicated");
        assertThat(pod.path("affinity").has("podAntiAffinity")).isTrue();
        assertThat(pod.at("/topologySpreadConstraints/0/topologyKey").asText()).isEqualTo("zone");
        assertThat(pod.path("priorityClassName").asText()).isEqualTo("high");
        assertThat(rendered.one("Deployment")
                        .at("/spec/template/metadata/labels/mesh")
                        .asText())
                .isEqualTo("off");
        // What a Deployment selects by can never change, so nothing of the user's is in it.
        assertThat(rendered.one("Deployment").at("/spec/selector/matchLabels").size())
                .isEqualTo(3);
        assertThat(rendered.env("QUARKUS_LOG_LEVEL")).isEqualTo("DEBUG");
        assertThat(rendered.env("QUARKUS_LOG_CONSOLE_JSON_ENABLED")).isEqualTo("true");
        assertThat(rendered.env("JAVA_TOOL_OPTIONS")).isEqualTo("-Xmx100m");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void podsOptOutOfTracersUnlessTheUserOptsIn(boolean optIn) {
        String label = "admission.datadoghq.com/enabled";
        String annotation = "instrumentation.opentelemetry.io/inject-java";
        var rendered = Rendered.installed(
                optIn ? "{labels: {%s: 'true'}, annotations: {%s: 'true'}}".formatted(label, annotation) : "");

        for (var pod : List.of(rendered.one("Deployment").at("/spec/template"), rendered.one("Pod"))) {
            assertThat(pod.at("/metadata/labels").path(label).textValue()).isEqualTo(String.valueOf(optIn));
            assertThat(pod.at("/metadata/annotations").path(annotation).textValue())
                    .isEqualTo(String.valueOf(optIn));
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true", "annotations: {downscaler/exclude: 'false'}, false"})
    void downscalersLeaveTheOperatorAloneUnlessTheUserOptsIn(String values, String excluded) {
        JsonNode annotations = Rendered.of(values).one("Deployment").at("/metadata/annotations");

        assertThat(annotations.path("downscaler/exclude").textValue()).isEqualTo(excluded);
    }

    @ParameterizedTest
    @CsvSource({"'', team-a team-b", "team-b, team-b"})
    void theNotesUpdateTheAgentsInTheWatchedNamespaces(String watched, String updated) {
        String notes = Renderer.notes(
                "{agent: {image: {registry: example.com, tag: new}}, watch: {namespaces: [%s]}}".formatted(watched));

        assertThat(AgentUpdateCommand.patchesOf(notes))
                .containsExactlyElementsOf(
                        AgentUpdateCommand.patchesFor("example.com/ringrift/agent:new", updated.split(" ")));
    }

    /** Kustomize, which GitOps tools pass charts through, refuses a key that stands twice; the API server a variable. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "labels: {app.kubernetes.io/part-of: platform, app.kubernetes.io/component: tools, helm.sh/chart: ours}",
                "podLabels: {app.kubernetes.io/part-of: platform, app.kubernetes.io/component: operator}",
                "{annotations: {a: b, helm.sh/resource-policy: delete}, podAnnotations: {a: c, kubectl.kubernetes.io/default-container: x}}",
                "{labels: {release: a}, metrics: {serviceMonitor: {enabled: true, labels: {release: b, app.kubernetes.io/name: c}}}}",
                "{labels: {team: a}, podLabels: {team: b}, extraEnv: [{name: QUARKUS_LOG_LEVEL, value: TRACE}]}"
            })
    void nothingStandsTwiceWhateverTheUserSets(String values) {
        var load = new Load(LoadSettings.builder().setAllowDuplicateKeys(false).build());
        load.loadAllFromString(Renderer.where(values, Renderer.KUBERNETES, List.of("apiregistration.k8s.io/v1")))
                .forEach(object -> {});

        var rendered = Rendered.of(values);
        assertThat(Rendered.stream(rendered.operator().path("env"))
                        .map(variable -> variable.path("name").asText()))
                .doesNotHaveDuplicates();
        var deployment = rendered.one("Deployment");
        deployment
                .at("/spec/selector/matchLabels")
                .propertyStream()
                .forEach(label -> assertThat(
                                deployment.at("/spec/template/metadata/labels").path(label.getKey()))
                        .isEqualTo(label.getValue()));
    }

    @Test
    void aLabelOfTheUsersWinsUnlessPodsAreSelectedByIt() {
        var rendered = Rendered.of("""
                labels: {app.kubernetes.io/part-of: platform}
                podLabels: {app.kubernetes.io/version: ours}
                extraEnv: [{name: QUARKUS_LOG_LEVEL, value: TRACE}]
                """);
        assertThat(rendered.objects())
                .allSatisfy(object -> assertThat(object.at("/metadata/labels")
                                .path("app.kubernetes.io/part-of")
                                .asText())
                        .isEqualTo("platform"));
        assertThat(rendered.one("Deployment")
                        .at("/spec/template/metadata/labels")
                        .path("app.kubernetes.io/version")
                        .asText())
                .isEqualTo("ours");
        assertThat(rendered.env("QUARKUS_LOG_LEVEL")).isEqualTo("TRACE");
        for (String values : List.of(
                "labels: {app.kubernetes.io/name: x}",
                "labels: {app.kubernetes.io/instance: x}",
                "podLabels: {app.kubernetes.io/component: x}")) {
            assertThatThrownBy(() -> Rendered.of(values))
                    .isInstanceOf(Renderer.Refused.class)
                    .hasMessageContaining("cannot be \"x\", because the operator's pods are selected by it");
        }
    }

    @Test
    void leavesUserIdsToOpenShiftUnlessTheUserSetsThem() {
        String range = "podSecurityContext: {runAsUser: 1000680000}";
        for (var pod : List.of(
                Rendered.installed("", "security.openshift.io/v1").operatorPod(),
                Rendered.installed("", "security.openshift.io/v1").one("Pod").path("spec"))) {
            assertThat(pod.path("securityContext").properties())
                    .extracting(Map.Entry::getKey)
                    .containsExactlyInAnyOrder("runAsNonRoot", "seccompProfile");
        }
        assertThat(Rendered.of(range)
                        .operatorPod()
                        .at("/securityContext/runAsUser")
                        .asText())
                .isEqualTo("1000680000");
        assertThat(Rendered.of(range)
                        .operatorPod()
                        .at("/securityContext/fsGroup")
                        .asInt())
                .isEqualTo(10001);
        var context = Rendered.of("securityContext: {readOnlyRootFilesystem: false}")
                .operator()
                .path("securityContext");
        assertThat(context.path("readOnlyRootFilesystem").asBoolean(true)).isFalse();
        assertThat(context.path("allowPrivilegeEscalation").asBoolean(true)).isFalse();
    }

    @Test
    void tellsTheOperatorWhatPodsOfClustersNeedHere() {
        var rendered = Rendered.of("""
                clusterDomain: k8s.example.com
                hooks: {hosts: [ci.example.com, chat.example.com], ca: "-----BEGIN CERTIFICATE-----\\nMIIB\\n"}
                agent: {imagePullPolicy: Always, imagePullSecrets: [{name: pull}, {name: mirror}]}
                metrics: {podMonitors: {labels: {release: prometheus, team: a}}}
                prometheus: {url: "https://metrics.example.com/prometheus", tokenSecret: {name: reader}, headersSecret: {name: tenant}}
                page: {access: none}
                """);
        assertThat(rendered.env("RINGRIFT_CLUSTER_DOMAIN")).isEqualTo("k8s.example.com");
        assertThat(rendered.env("RINGRIFT_PROMETHEUS_URL")).isEqualTo("https://metrics.example.com/prometheus");
        assertThat(rendered.one("Deployment").findValue("secretKeyRef").toString())
                .contains("\"name\":\"reader\"", "\"key\":\"token\"");
        assertThat(rendered.one("Deployment")
                        .findValues("secretKeyRef")
                        .getLast()
                        .toString())
                .contains("\"name\":\"tenant\"", "\"key\":\"headers\"");
        assertThat(rendered.env("RINGRIFT_HOOK_HOSTS")).isEqualTo("ci.example.com,chat.example.com");
        assertThat(rendered.env("RINGRIFT_HOOK_CA")).isEqualTo("-----BEGIN CERTIFICATE-----\nMIIB\n");
        assertThat(rendered.env("RINGRIFT_AGENT_IMAGE_PULL_POLICY")).isEqualTo("Always");
        assertThat(rendered.env("RINGRIFT_AGENT_IMAGE_PULL_SECRETS")).isEqualTo("pull,mirror");
        assertThat(rendered.env("RINGRIFT_POD_MONITOR_LABELS")).isEqualTo("release=prometheus,team=a");
        assertThat(rendered.env("RINGRIFT_PAGE")).isEqualTo("none");
    }

    /** The stacks that people install select by one label, and want it on everything. */
    @Test
    void oneLabelMakesPrometheusSelectAllOfItsObjects() {
        var rendered = Rendered.of("""
                metrics:
                  labels: {release: monitoring}
                  serviceMonitor: {enabled: true}
                  prometheusRule: {enabled: true, labels: {release: other}}
                  podMonitors: {labels: {team: a}}
                """);
        assertThat(rendered.one("ServiceMonitor").at("/metadata/labels/release").asText())
                .isEqualTo("monitoring");
        assertThat(rendered.one("PrometheusRule").at("/metadata/labels/release").asText())
                .isEqualTo("other");
        assertThat(rendered.env("RINGRIFT_POD_MONITOR_LABELS")).isEqualTo("release=monitoring,team=a");
        assertThat(rendered.one("ServiceMonitor")
                        .at("/spec/endpoints/0/honorLabels")
                        .asBoolean())
                .as("metrics of a cluster keep its namespace")
                .isTrue();
    }

    /** {@code helm upgrade --reuse-values} brings the values of the chart before, which had none of these. */
    @Test
    void worksWithTheValuesOfAnOlderChart() {
        assertThat(Rendered.of("""
                        clusterDomain: null
                        hooks: null
                        podSecurityContext: null
                        securityContext: null
                        agent: {imagePullPolicy: null, imagePullSecrets: null}
                        page: null
                        metrics: {podMonitors: null, labels: null, dashboard: null, runbookUrl: null}
                        watch: {namespaces: null}
                        """).operatorPod().path("securityContext"))
                .isEqualTo(Rendered.of("").operatorPod().path("securityContext"));
    }

    @Test
    void keepsTheTypeOnUninstallAndBringsTheOneThatWasGenerated() throws IOException {
        var crd = Rendered.of("").all("CustomResourceDefinition").findFirst().orElseThrow();
        assertThat(crd.at("/metadata/annotations")
                        .path("helm.sh/resource-policy")
                        .asText())
                .isEqualTo("keep");
        assertThat(Rendered.of("crds: {install: false}").all("CustomResourceDefinition"))
                .isEmpty();

        String generated = Files.readString(Tools.project("crds/ringriftclusters.ringrift.io.yaml"));
        assertThat(Files.readString(Renderer.CHART.resolve("files/crd.yaml")))
                .as("helm/ringrift/files/crd.yaml is a copy of crds/ringriftclusters.ringrift.io.yaml: make crd")
                .isEqualTo(generated);
        var yaml = new KubernetesSerialization();
        var expected = yaml.unmarshal(generated, JsonNode.class).path("spec");
        assertThat(crd.path("spec").equals(ChartTest::compareByValue, expected))
                .as("nothing was lost between the file and what Helm makes of it")
                .isTrue();
    }

    /** Helm writes 4.0 as 4. */
    private static int compareByValue(JsonNode one, JsonNode other) {
        if (one.isNumber() && other.isNumber()) {
            return Double.compare(one.doubleValue(), other.doubleValue());
        }
        return one.equals(other) ? 0 : 1;
    }

    @Test
    void leavesEveryOptionalPartOutWhenAsked() {
        assertThat(Rendered.installed("""
                        crds: {install: false}
                        rbac: {create: false}
                        serviceAccount: {create: false, name: ours}
                        """).names())
                .containsExactly(
                        "Deployment ringrift-system/ringrift-operator",
                        "Pod ringrift-system/ringrift-operator-test",
                        "Service ringrift-system/ringrift-operator");
        assertThat(Rendered.of(EVERYTHING).names())
                .contains(
                        "ConfigMap ringrift-system/ringrift-operator-dashboard",
                        "NetworkPolicy ringrift-system/ringrift-operator",
                        "PodDisruptionBudget ringrift-system/ringrift-operator",
                        "PrometheusRule ringrift-system/ringrift-operator",
                        "ServiceMonitor ringrift-system/ringrift-operator");
        assertThat(Rendered.of("rbac: {podMonitors: false}").rules().toString()).doesNotContain("podmonitors");
        assertThat(Rendered.of("rbac: {correctStorage: false}").rules())
                .filteredOn(rule -> rule.path("verbs").toString().contains("delete"))
                .extracting(rule -> rule.path("resources").toString())
                .noneMatch(kinds -> kinds.contains("statefulsets") || kinds.contains("persistentvolumeclaims"));
    }

    @Test
    void theDefaultMemoryRequestStaysBelowALowerLimit() {
        Map.of("256Mi", "192Mi", "1Gi", "192Mi", "null", "192Mi", "160Mi", "128Mi", "200M", "128Mi")
                .forEach((limit, request) -> assertThat(Rendered.of("resources: {limits: {memory: " + limit + "}}")
                                .one("Deployment")
                                .at("/spec/template/spec/containers/0/resources/requests/memory")
                                .asText())
                        .as(limit)
                        .isEqualTo(request));
    }

    @Test
    void leavesToPrometheusWhatIsItsToFillIn() {
        assertThat(Rendered.stream(Rendered.of(EVERYTHING).one("PrometheusRule").at("/spec/groups/0/rules")))
                .filteredOn(rule -> !rule.path("alert").asText().equals("RingRiftOperatorDown"))
                .isNotEmpty()
                .allSatisfy(rule ->
                        assertThat(rule.at("/annotations/summary").asText()).contains("{{ $labels.job }}"));
        assertThat(Rendered.of("metrics: {prometheusRule: {enabled: true}}")
                        .one("PrometheusRule")
                        .toString())
                .as("without a ServiceMonitor nobody scrapes the operator")
                .doesNotContain("RingRiftOperatorDown");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    replicaz: 2                                     | replicaz       | not allowed
                    replicas: two                                   | replicas       | integer
                    replicas: 9                                     | replicas       | 5
                    image: {tag: 1.0}                               | image          | string
                    image: {digest: sha1:abc}                       | digest         | sha256
                    agent: {image: {pullPolicy: Always}}            | pullPolicy     | not allowed
                    watch: {namespaces: team-a}                     | namespaces     | array
                    watch: {namespaces: [Team_A]}                   | namespaces     | Team_A
                    logging: {level: LOUD}                          | level          | DEBUG
                    agent: {imagePullPolicy: Sometimes}             | imagePullPolicy | IfNotPresent
                    clusterDomain: .cluster.local                   | clusterDomain  | .cluster.local
                    crds: {install: 'yes'}                          | install        | boolean
                    metrics: {serviceMonitor: {interval: often}}    | interval       | often
                    page: {access: everybody}                       | access         | port-forward
                    metrics: {runbookUrl: wiki}                     | runbookUrl     | wiki
                    """)
    void refusesValuesThatItDoesNotKnow(String values, String key, String allowed) {
        for (Renderer helm : Renderer.values()) {
            assertThatThrownBy(() -> helm.render(values, Renderer.KUBERNETES))
                    .isInstanceOf(Renderer.Refused.class)
                    .hasMessageContaining(key)
                    .hasMessageContaining(allowed);
        }
    }

    @Test
    void describesEveryValueAndRefusesUnknownOnesAtEveryLevel() throws IOException {
        var schema = new ObjectMapper()
                .readTree(Renderer.CHART.resolve("values.schema.json").toFile());
        var values = new KubernetesSerialization()
                .unmarshal(Files.readString(Renderer.CHART.resolve("values.yaml")), JsonNode.class);

        checkDescribed("", schema, values, schema.path("definitions"));
    }

    private static void checkDescribed(String path, JsonNode schema, JsonNode values, JsonNode definitions) {
        assertThat(schema.path("additionalProperties").isBoolean())
                .as("additionalProperties: false at '%s'", path)
                .isTrue();
        var known = schema.path("properties")
                .propertyStream()
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        values.propertyStream()
                .forEach(value -> assertThat(known)
                        .as("the schema knows %s.%s", path, value.getKey())
                        .contains(value.getKey()));
        schema.path("properties").propertyStream().forEach(property -> {
            String name = path + "." + property.getKey();
            var described = resolve(property.getValue(), definitions);
            assertThat(property.getValue().path("description").asText("")
                            + described.path("description").asText(""))
                    .as("description of %s", name)
                    .hasSizeGreaterThan(10);
            if (described.has("properties")) {
                checkDescribed(name, described, values.path(property.getKey()), definitions);
            }
        });
    }

    private static JsonNode resolve(JsonNode schema, JsonNode definitions) {
        String reference = schema.path("$ref").asText("");
        return reference.isEmpty() ? schema : definitions.path(reference.substring(reference.lastIndexOf('/') + 1));
    }
}
