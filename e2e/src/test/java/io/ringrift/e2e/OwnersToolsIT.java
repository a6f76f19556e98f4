package io.ringrift.e2e;

import static io.ringrift.e2e.Fleet.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A chart's StatefulSet without volumes, from adoption to removal. Its owner uses Helm, kubectl, a quota and a policy. */
@Tag("long")
@OnKubernetes
@Order(4)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnersToolsIT {
    private static final String NAMESPACE = "owners-tools";
    private static final String CHART =
            Tools.project("e2e/src/test/resources/owners-chart").toString();
    private static final String POLICY = """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: owners-tools}
            spec:
              matchConstraints:
                namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: owners-tools}}
                resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
              validations:
                - expression: "object.spec.?initContainers.orValue([]).all(c, !c.image.endsWith(':latest'))"
                  message: pin your images
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: owners-tools}
            spec: {policyName: owners-tools, validationActions: [Deny]}
            """;

    private Kubernetes kubernetes;
    private RingRift ring;
    private StatefulSet original;
    private boolean hasPolicies;

    @BeforeAll
    void install(Kubernetes given, Release installed) {
        kubernetes = given;
        ring = RingRift.of(
                kubernetes,
                NAMESPACE,
                "app",
                "{stage: 0, workloadRef: {name: app}, rollout: {soak: 0s, verify: 1s, steps: ['100%']}}");
        hasPolicies = kubernetes.kubectl("get", "validatingadmissionpolicies").exit() == 0;
        if (hasPolicies) {
            send(POLICY, "apply");
        }
        // There is room for three pods with an agent of one CPU, and not for a fourth.
        ring.kubectl("create", "quota", "team", "--hard=limits.cpu=3600m,pods=3")
                .ok();
        helm("release=first,image=" + Release.image("helper"));
        original = ring.statefulSet();
    }

    @AfterAll
    void remove() {
        kubernetes.kubectlWith(POLICY, "delete", "-f", "-");
        ring.close();
        // The finalizer needs the operator, which a later test uninstalls.
        ring.kubectl("delete", "rrc", "app", "--ignore-not-found", "--timeout=90s");
    }

    @Test
    @Order(1)
    void theAgentIsAddedOnlyOnceTheQuotaAdmitsEveryPod() {
        helm("inject=app");
        awaitMessage("WorkloadAccepted", "spec.agent.resources.limits.cpu");
        assertThat(kubernetes
                        .plugin("stage", "app", "4", "--dry-run", "-n", NAMESPACE)
                        .out())
                .contains("spec.agent.resources.limits.cpu");
        edit("{agent: {resources: {requests: {cpu: 100m}, limits: {cpu: 2}}}}");
        awaitMessage("WorkloadAccepted", "limits.cpu=6.6");
        assertThat(ring.statefulSet().getSpec()).isEqualTo(original.getSpec());

        edit("{stage: 4, ephemeralState: true, agent: {resources: {limits: {cpu: 1}}}}");
        awaitRolledOut();
        Fleet.withClient(ring, client -> client.keys().put("kept", 42));
        eventually("the state").until(() -> ring.status().has("replicatedState"));
    }

    @Test
    @Order(2)
    void anEditThatAPolicyRefusesCostsNoPod() {
        assumeTrue(hasPolicies, "admission policies need Kubernetes 1.30");
        var before = ring.lives();
        edit("{agent: {image: 'none.invalid/agent:latest'}}");
        awaitMessage("TemplateAccepted", "pin your images");
        edit("{agent: {image: null}}");
        awaitRolledOut();
        assertThat(ring.lives()).isEqualTo(before);
    }

    @Test
    @Order(3)
    void aLostAnnotationOnlyWarns() {
        var before = ring.lives();
        helm("inject=");
        for (String kind : List.of("StatefulSet", "RingRiftCluster")) {
            eventually("a warning on the " + kind)
                    .untilAsserted(() -> assertThat(ring.kubectl(
                                            "get",
                                            "events",
                                            "--field-selector=type=Warning,involvedObject.kind=" + kind)
                                    .ok())
                            .contains("ringrift.io/remove-agent=app"));
        }
        helm("inject=app");
        awaitRolledOut();
        assertThat(ring.lives()).isEqualTo(before);
    }

    @Test
    @Order(4)
    void aFixReachesEveryPodAfterARollbackInTheMiddleOfAnUpdate() {
        String first = ring.pod("app-2").getMetadata().getUid();
        // The operator protects a state without volumes only if its owner has not accepted a loss.
        edit("{ephemeralState: false, agent: {resources: {requests: {cpu: 110m}}}}");
        eventually("a new pod")
                .until(() -> !ring.pod("app-2").getMetadata().getUid().equals(first));
        edit("{stage: 2}");
        deploy("fix");

        eventually("Raft to stop")
                .until(() ->
                        ring.runtime().getData().get("RINGRIFT_RAFT_ENABLED").equals("false"));
        awaitRolledOut();
        deploy("second-fix");

        edit("{stage: 4}");
        assertTheKeyIsThere();
    }

    @Test
    @Order(5)
    void theAgentReturnsAfterAReplaceFromTheManifest() {
        send(kubernetes.helm("get", "manifest", "app", "-n", NAMESPACE).ok(), "replace");
        eventually("the agent").until(() -> hasAgent() && isRolledOut());
        assertTheKeyIsThere();
    }

    @Test
    @Order(6)
    void removalRestoresAStatefulSetThatWasCreatedFromSavedYaml() {
        String saved = ring.kubectl("get", "statefulset", "app", "-o", "yaml").ok();
        ring.kubectl("delete", "statefulset", "app", "--cascade=orphan").ok();
        send(saved, "apply");
        assertTheKeyIsThere();

        ring.kubectl("annotate", "statefulset", "app", "ringrift.io/inject-", "ringrift.io/remove-agent=app")
                .ok();
        eventually("pods without the agent")
                .until(() -> !hasAgent() && isRolledOut() && ring.pods().isEmpty());
        ring.kubectl("delete", "rrc", "app", "--timeout=90s").ok();
        original.getSpec().getTemplate().getMetadata().getLabels().put("release", "second-fix");
        StatefulSet after = ring.statefulSet();
        assertThat(after.getSpec()).isEqualTo(original.getSpec());
        assertThat(after.getMetadata().getAnnotations().keySet()).noneMatch(key -> key.startsWith("ringrift.io/"));
        assertThat(after.getMetadata().getLabels()).doesNotContainKey("ringrift.io/cluster");
    }

    private void deploy(String release) {
        helm("release=" + release);
        assertThat(ring.pods())
                .as("the pods when Helm reports success")
                .extracting(pod -> pod.getMetadata().getLabels().get("release"))
                .containsExactly(release, release, release);
    }

    private void assertTheKeyIsThere() {
        awaitRolledOut();
        eventually("the key")
                .until(() -> ring.agent(ring.leader(), "/kv/kept").path("value").asInt() == 42);
        assertThat(ring.kubectl("get", "events", "--field-selector=reason=DataLoss")
                        .ok())
                .isEmpty();
    }

    private boolean hasAgent() {
        return !ring.statefulSet()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getInitContainers()
                .isEmpty();
    }

    private boolean isRolledOut() {
        return ring.kubectl("rollout", "status", "statefulset/app", "--timeout=30s")
                        .exit()
                == 0;
    }

    private void helm(String values) {
        kubernetes
                .helm(
                        "upgrade",
                        "--install",
                        "app",
                        CHART,
                        "-n",
                        NAMESPACE,
                        "--reuse-values",
                        "--wait",
                        "--set",
                        values)
                .ok();
    }

    private void send(String yaml, String verb) {
        kubernetes.kubectlWith(yaml, verb, "-n", NAMESPACE, "-f", "-").ok();
    }

    private void edit(String spec) {
        ring.kubectl("patch", "rrc", "app", "--type=merge", "-p", "spec: " + spec)
                .ok();
    }

    private void awaitRolledOut() {
        ring.kubectl("wait", "--for=condition=RolledOut", "rrc/app", "--timeout=170s")
                .ok();
    }

    private void awaitMessage(String type, String words) {
        eventually(type)
                .untilAsserted(
                        () -> assertThat(ring.condition(type).path("message").asText())
                                .contains(words));
    }
}
