package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What somebody on call does with the plugin or kubectl, while Flux's own library applies the manifest. */
@ExtendWith(SharedKubeApi.class)
class ChangesByHandIT {
    private static final Path PROGRAMS = Path.of("../target").toAbsolutePath();
    private static final String ROLLOUT = "ringrift.io/rollout";

    private KubeApi api;
    private String namespace;
    private RunningOperator operator;
    private TestCluster cluster;

    @BeforeEach
    void start(KubeApi shared) {
        api = shared;
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
        cluster = new TestCluster(api.client(), namespace, "demo");
    }

    @AfterEach
    void stop() {
        cluster.close();
        operator.close();
    }

    @Test
    void aChangeSurvivesFluxOrTheUserIsTold() {
        String spec = "stage: 0, replicas: 3";
        flux(spec);
        cluster.run(3);
        String oldPause = "annotate rrc demo --field-manager=kubectl-ringrift " + ROLLOUT + "=pause";
        kubectl(oldPause);
        flux(spec);
        assertThat(annotations()).doesNotContainKey(ROLLOUT);

        kubectl(oldPause);
        plugin("pause");
        flux(spec);
        assertThat(annotations()).containsEntry(ROLLOUT, "pause");
        plugin("resume");
        kubectl(oldPause);
        plugin("resume");
        assertThat(annotations()).doesNotContainKey(ROLLOUT);

        assertThat(plugin("pause")).doesNotContain("revert", "StatefulSet");
        kubectl("annotate rrc demo --field-manager=on-call ringrift.io/revoke-old-tokens=1");
        kubectl("patch rrc demo --field-manager=on-call --type=merge -p {\"spec\":{\"membership\":{\"shadow\":true}}}");
        assertThat(plugin("stage 2")).contains("managed by kustomize-controller", "flux suspend");
        assertThat(plugin("stage 1")).contains("kustomize-controller will revert");
        flux(spec);
        assertThat(annotations()).containsEntry(ROLLOUT, "pause").containsKey("ringrift.io/revoke-old-tokens");
        assertThat(cluster.get().getSpec().membership().shadow()).isTrue();
        assertThat(cluster.get().getSpec().stage()).isZero();
    }

    /** By default, Argo CD applies with kubectl's own code. */
    @Tag("long")
    @Test
    void thePrintedRollbackSurvivesArgoCd(@TempDir Path git) throws IOException {
        Path manifest = Files.writeString(git.resolve("demo.yaml"), manifest("stage: 4, replicas: 3"));
        String sync = "apply --field-manager=argocd-controller -f " + manifest;
        kubectl(sync);
        cluster.run(3);
        cluster.awaitCondition("RolledOut", "True");

        List<String> printed = plugin("stage 0")
                .lines()
                .filter(line -> line.startsWith("  kubectl patch"))
                .map(line -> line.replace("  kubectl ", "").replace("'", ""))
                .toList();
        assertThat(printed).hasSize(2);
        kubectl(printed.getFirst());
        kubectl(sync);
        assertThat(cluster.get().getSpec().stage()).isEqualTo(4);
        kubectl("wait rrc/demo --for=jsonpath={.status.membership.mode}=http");
        kubectl("wait rrc/demo --for=jsonpath={.status.consensus.mode}=bully");

        kubectl(printed.getLast());
        assertThat(cluster.get().getSpec().membership().mode()).isNull();
        assertThat(cluster.get().getSpec().consensus().mode()).isNull();
    }

    /** Flux writes back the managed fields that it read a moment ago, without a precondition. */
    @Test
    @Tag("long")
    void aPauseEndsAlthoughItsStatusFieldHasLostItsOwner() {
        flux("stage: 0, replicas: 1");
        cluster.run(1);
        cluster.awaitCondition("Ready", "True");
        var earlier = Map.of("managedFields", cluster.get().getMetadata().getManagedFields());
        plugin("pause");
        cluster.resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        api.client().getKubernetesSerialization().asJson(Map.of("metadata", earlier)));

        plugin("resume");

        assertThat(cluster.get().getStatus().rollout().pausedSince()).isNull();
    }

    @Test
    @Tag("long")
    void theReleaseAfterAnAbortArrivesBeforeTheRetry() {
        String spec = "stage: %d, replicas: 3, rollout: {soak: 0s, verify: 5m},"
                + " template: {spec: {containers: [{name: w, image: w, env: [{name: A, value: %s}]}]}}";
        flux(spec.formatted(0, "broken"));
        cluster.run(3).nodes.control(cluster.port);
        cluster.awaitCondition("RolledOut", "True");
        flux(spec.formatted(1, "broken"));
        awaitStepUp();
        assertThat(plugin("abort")).contains("for good, set spec.stage to 0");
        assertThat(run(PROGRAMS + "/kubectl-ringrift", "doctor --shadow", 3)).contains("would retry the aborted");

        flux(spec.formatted(1, "fixed"));
        awaitStepUp();
        assertThat(cluster.nodes.replaced()).containsExactlyInAnyOrder("demo-0", "demo-1", "demo-2");
        await().untilAsserted(() -> assertThat(cluster.events("AbortEnded"))
                .singleElement()
                .satisfies(event -> assertThat(event.getMessage()).contains("edit of the spec (generation 3)")));
    }

    @Test
    @Tag("long")
    void pauseSaysHowToHaltAnAdoptedUpdate() {
        String workload = """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: demo, namespace: %s, annotations: {ringrift.io/inject: demo}}
                spec:
                  replicas: 3
                  serviceName: app
                  selector: {matchLabels: {app: a}}
                  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: w, image: %s}]}}
                """;
        apply(workload.formatted(namespace, "old"));
        flux("stage: 0, workloadRef: {name: demo}");
        cluster.awaitCondition("WorkloadAccepted", "True");

        String said = plugin("pause");
        assertThat(said).contains("does not stop a rolling update of StatefulSet demo");
        kubectl(said.replaceAll("(?s).*kubectl (patch [^\n]*).*", "$1").replace("'", ""));
        apply(workload.formatted(namespace, "new"));
        assertThat(cluster.workload()
                        .get()
                        .getSpec()
                        .getUpdateStrategy()
                        .getRollingUpdate()
                        .getPartition())
                .isGreaterThanOrEqualTo(3);
    }

    private void awaitStepUp() {
        cluster.awaitStatus("a step up", status -> "Up".equals(status.rollout().direction()));
    }

    private Map<String, String> annotations() {
        return cluster.get().getMetadata().getAnnotations();
    }

    private void flux(String spec) {
        apply(manifest(spec));
    }

    private String manifest(String spec) {
        return """
                apiVersion: ringrift.io/v1alpha1
                kind: RingRiftCluster
                metadata: {name: demo, namespace: %s}
                spec: {%s, ports: {http: %d}, security: {tls: false}}
                """.formatted(namespace, spec, cluster.port);
    }

    private void apply(String manifest) {
        KubeApi.Said said = api.run("/bin/sh", "-c", "echo \"$1\" | \"$0\" apply", PROGRAMS + "/gitops", manifest);
        assertThat(said.status()).as(said.output()).isZero();
    }

    private String plugin(String command) {
        return run(PROGRAMS + "/kubectl-ringrift", command, 0);
    }

    private void kubectl(String command) {
        run("kubectl", command, 0);
    }

    private String run(String program, String command, int status) {
        KubeApi.Said said = api.run(program, (command + " -n " + namespace).split(" "));
        assertThat(said.status()).as(said.output()).isEqualTo(status);
        return said.output();
    }
}
