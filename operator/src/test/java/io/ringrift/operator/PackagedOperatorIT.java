package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.testing.FreePorts;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.TlsHook;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The jar as it is shipped, as processes, with no more rights than the chart gives. */
@Tag("long")
class PackagedOperatorIT {
    private static final Duration START = Duration.ofMinutes(4);
    private static final String POOL = "metadata: {name: gpu}\nspec: {cluster: ours, replicas: 0}";

    /** The lease of a dead operator, and the time until the next one looks. */
    private static final Duration TAKE_OVER = Duration.ofMinutes(4);

    /** Watches and electors try again every few seconds. */
    private static final Duration AFTER_OUTAGE = Duration.ofSeconds(30);

    private static KubeApi api;
    private static KubernetesClient client;

    @BeforeAll
    static void start() {
        api = KubeApi.start();
        api.installCrd();
        client = api.client();
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void oneOfTwoWorksAndTheOtherTakesOver() throws IOException, InterruptedException {
        String home = api.newNamespace();
        String namespace = api.newNamespace();
        api.grantChartRights(home, List.of());
        Map<String, String> environment = environment(home);
        try (var first = new PackagedOperator("first", FreePorts.take(), environment);
                var second = new PackagedOperator("second", FreePorts.take(), environment);
                var cluster = new TestCluster(client, namespace, "demo")) {
            Stream.of(first, second).forEach(PackagedOperatorIT::awaitReady);
            cluster.create("{stage: 0, replicas: 3, security: {tls: true}}").run(3);
            cluster.awaitCondition("Ready", "True");
            String holder = holder(home);
            PackagedOperator leader = holder.equals("first") ? first : second;
            PackagedOperator standby = leader == first ? second : first;
            assertThat(holder).isIn("first", "second");
            assertThat(leader.code("/q/health/live")).isEqualTo(200);
            assertThat(leader.code("/q/health/started")).isEqualTo(200);
            assertThat(leader.body("/ui")).startsWith("<!doctype html>");
            assertThat(leader.body("/status")).contains("\"name\":\"demo\"", "\"alive\":\"3/3\"");
            assertThat(leader.body("/status/" + namespace + "/demo")).contains("\"stage\":0", "\"conditions\":[");
            assertThat(leader.code("/status/" + namespace + "/other")).isEqualTo(404);
            await().atMost(START)
                    .untilAsserted(() -> assertThat(standby.body("/status/" + namespace + "/demo"))
                            .contains("kubectl port-forward -n " + home + " " + holder));
            inBrowser(standby, "a standby");
            String stage = "ringrift_cluster_stage{namespace=\"" + namespace + "\",name=\"demo\"} 0.0";
            assertThat(leader.body("/q/metrics"))
                    .contains("reconciliations_success_total", stage, "ringrift_operator_leads 1.0");
            assertThat(standby.body("/q/metrics"))
                    .contains("ringrift_operator_leads 0.0")
                    .doesNotContain("ringrift_cluster_");
            System.out.println("operator with one cluster and no AOT cache: "
                    + new Usage(leader.process.pid()).memory() + "; standing by: "
                    + new Usage(standby.process.pid()).memory());

            leader.process.destroyForcibly().waitFor();
            cluster.edit("{agent: {logLevel: DEBUG}}");
            awaitReconciled(cluster, TAKE_OVER);
            assertThat(holder(home)).isEqualTo(standby.name);
            assertThat(standby.body("/q/metrics")).contains(stage, "ringrift_operator_leads 1.0");
            client.resource(cluster.get()).delete();
            await("series go with their cluster")
                    .atMost(START)
                    .until(() -> !standby.body("/q/metrics").contains("namespace=\"" + namespace + "\",name="));

            standby.process.destroy();
            assertThat(standby.process.waitFor(15, TimeUnit.SECONDS))
                    .as("SIGTERM ends an operator that leads, log in " + standby.log)
                    .isTrue();
            assertThat(holder(home)).as("and the next need not wait").isEmpty();
        }
    }

    /** The image's flags switch Java's default trust store off. */
    @Test
    void httpsHooksAreCalledWithAPrivateCa() {
        String home = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var hook = new TlsHook("localhost")) {
            Map<String, String> environment = environment(home);
            environment.put("RINGRIFT_HOOK_HOSTS", "localhost");
            environment.put("RINGRIFT_HOOK_CA", hook.ca());
            try (var operator = new PackagedOperator("hooks", FreePorts.take(), environment);
                    var cluster = new TestCluster(client, api.newNamespace(), "gated")) {
                awaitReady(operator);
                cluster.create("{stage: 3, replicas: 3, rollout: {hooks: {gate: '%s', events: '%s'}}}"
                        .formatted(hook.url("/gate"), hook.url("/events")));
                cluster.awaitStatus(
                        "the gate agrees",
                        status -> status.rollout() != null && status.rollout().to() == 3);
                await("both hooks").atMost(START).until(() -> hook.paths().containsAll(List.of("/gate", "/events")));
                await("the page lists it as kubectl does")
                        .atMost(START)
                        .until(() -> operator.body("/status").contains("\"stage\":\"0->3\""));
            }
        }
    }

    /** In a browser, by page/test/operator.js. */
    @Test
    void aRollOutWithAFaultCanBeFollowedOnThePage() throws Exception {
        String home = api.newNamespace();
        String namespace = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var operator = new PackagedOperator("seen", FreePorts.take(), environment(home));
                var cluster = new TestCluster(client, namespace, "demo");
                var diskless = new TestCluster(client, namespace, "diskless")) {
            awaitReady(operator);
            diskless.create("{stage: 4, replicas: 3, rollout: {verify: 0s}}").run(3);
            cluster.create("{stage: 0, replicas: 3, rollout: {soak: 0s, verify: 1s, automaticRollback: false}}")
                    .run(3);
            cluster.awaitCondition("Ready", "True");
            cluster.nodes.agent(2).fallBack("UDP 7947 is <b>blocked</b>");
            cluster.edit("{stage: 1}");
            cluster.awaitStatus(
                    "the gate", status -> status.rollout().waitingFor().contains("NoFallback"));
            inBrowser(operator, "a roll-out with a fault");
        }
    }

    private static void inBrowser(PackagedOperator operator, String test) throws IOException, InterruptedException {
        Path said = Files.createTempFile("page", ".log");
        Process look = new ProcessBuilder("../hack/page", "operator", "http://127.0.0.1:" + operator.port, test)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        assertThat(look.waitFor()).as(() -> read(said)).isZero();
    }

    @Test
    void anApiServerThatWasAwayLongerThanTheLeaseFindsTheSameProcess() {
        String home = api.newNamespace();
        String namespace = api.newNamespace();
        String abandoned = api.newNamespace();
        api.grantChartRights(home, List.of(namespace, abandoned));
        Map<String, String> environment = environment(home);
        environment.put("QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES", namespace + "," + abandoned);
        try (var operator = new PackagedOperator("steady", FreePorts.take(), environment);
                var cluster = new TestCluster(client, namespace, "demo")) {
            awaitReady(operator);
            cluster.create("{stage: 0, replicas: 1}").run(1);
            cluster.awaitCondition("Ready", "True");

            // Watches that are open stay open: what it may no longer watch shows when they are opened again.
            client.rbac().roles().inNamespace(abandoned).delete();
            api.goAway();
            awaitLog(operator, "The lease ringrift-operator was not renewed");
            api.comeBack();
            cluster.edit("{agent: {logLevel: DEBUG}}");
            awaitReconciled(cluster, AFTER_OUTAGE);
            awaitLog(operator, "The lease ringrift-operator is renewed again");
            awaitWarning(operator, abandoned);
            assertThat(operator.process.isAlive()).isTrue();
            assertThat(holder(home)).isEqualTo(operator.name);
        }
    }

    @Test
    void oneThatMayNoLongerWriteItsLeaseSaysSoAndGoesOn() throws Exception {
        String home = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var operator = new PackagedOperator("deprived", FreePorts.take(), environment(home))) {
            awaitReady(operator);
            await("it leads").atMost(START).until(() -> operator.name.equals(holder(home)));
            client.rbac()
                    .roles()
                    .inNamespace(home)
                    .withName("ringrift-operator-lease")
                    .edit(role -> {
                        role.getRules().forEach(rule -> rule.getVerbs().removeAll(List.of("update", "patch")));
                        return role;
                    });

            awaitLog(operator, "The lease ringrift-operator cannot be written: leases");
            assertThat(Files.readString(operator.log)).contains("cannot patch").doesNotContain("is renewed again");
            assertThat(operator.process.isAlive()).isTrue();

            client.rbac().roles().inNamespace(home).delete();
            api.grantChartRights(home, List.of());
            awaitLog(operator, "The lease ringrift-operator is renewed again");
        }
    }

    @Test
    void oneThatGetsATenthOfAProcessorStarts() throws Exception {
        String home = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var operator = new PackagedOperator("throttled", FreePorts.take(), environment(home))) {
            // 20 of 200 milliseconds, until it has ended.
            String throttle = "while kill -STOP $0; do sleep 0.18; kill -CONT $0; sleep 0.02; done";
            new ProcessBuilder("bash", "-c", throttle, Long.toString(operator.process.pid())).start();
            awaitReady(operator);
        }
    }

    @Test
    void oneThatSleptUntilAnotherTookTheLeaseEnds() throws Exception {
        String home = api.newNamespace();
        api.grantChartRights(home, List.of());
        try (var first = new PackagedOperator("first", FreePorts.take(), environment(home))) {
            awaitReady(first);
            await("it leads").atMost(START).until(() -> first.name.equals(holder(home)));
            first.signal("STOP");
            try (var second = new PackagedOperator("second", FreePorts.take(), environment(home))) {
                await("the other leads").atMost(TAKE_OVER).until(() -> second.name.equals(holder(home)));
                first.signal("CONT");
                assertThat(first.process.waitFor(TAKE_OVER.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(first.process.exitValue()).isEqualTo(1);
                awaitLog(first, "Another operator, second, has taken the lease");
            }
        }
    }

    @Test
    void looksAfterTheNamespacesItIsGivenAndNeedsNoRightsElsewhere() {
        String home = api.newNamespace();
        String watched = api.newNamespace();
        String other = api.newNamespace();
        api.grantChartRights(home, List.of(watched));
        Map<String, String> environment = environment(home);
        environment.put("QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES", watched);
        try (var operator = new PackagedOperator("scoped", FreePorts.take(), environment);
                var foreign = new TestCluster(client, other, "foreign").create("{stage: 0}");
                var ours = new TestCluster(client, watched, "ours")) {
            awaitReady(operator);
            ours.create("{stage: 0, replicas: 1}").run(1);
            ours.awaitCondition("Ready", "True");
            client.resource(Serialization.unmarshal(POOL, RingRiftPool.class))
                    .inNamespace(watched)
                    .create();
            await("the pool is looked after")
                    .atMost(START)
                    .until(() -> operator.body("/q/metrics").contains("ringrift_cluster_pool_desired_pods"));
            assertThat(foreign.get().getStatus().observedGeneration())
                    .as("the CRD's default")
                    .isEqualTo(-1);
            assertThat(foreign.workload().get()).isNull();
        }
    }

    @Test
    void aMissingRightIsNamedAndHoldsUpOnlyWhatNeedsIt() {
        String home = api.newNamespace();
        String withoutPods = api.newNamespace();
        String withoutPolicies = api.newNamespace();
        api.grantChartRights(home, List.of(withoutPods, withoutPolicies));
        revoke(withoutPods, "pods");
        revoke(withoutPolicies, "networkpolicies");
        Map<String, String> environment = environment(home);
        environment.put(
                "QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES", withoutPods + "," + withoutPolicies);
        try (var operator = new PackagedOperator("limited", FreePorts.take(), environment);
                var blind = new TestCluster(client, withoutPods, "blind").create("{stage: 0, replicas: 1}");
                var open = new TestCluster(client, withoutPolicies, "open").create("{stage: 0, replicas: 1}")) {
            awaitReady(operator);
            blind.awaitCondition("Degraded", "True");
            assertThat(blind.condition("Degraded").getMessage()).contains("cannot list resource \"pods\"");
            open.run(1).awaitCondition("Ready", "True");
            assertThat(open.condition("ObjectsApplied").getMessage()).contains("resource \"networkpolicies\"");
            open.edit("{security: {networkPolicy: false}}");
            open.awaitCondition("ObjectsApplied", "True");
        }
    }

    private static void revoke(String namespace, String resource) {
        client.rbac()
                .roles()
                .inNamespace(namespace)
                .resources()
                .forEach(stored -> stored.edit(role -> {
                    role.getRules().removeIf(rule -> rule.getResources().contains(resource));
                    return role;
                }));
    }

    /** To a client a namespace that is gone and one where a right is missing look the same: it is forbidden there. */
    @Test
    void aNamespaceThatIsMissingKeepsNobodyElseWaitingAndIsTakenUpWhenItIsThere() {
        String home = api.newNamespace();
        String watched = api.newNamespace();
        String late = watched + "-late";
        api.grantChartRights(home, List.of(watched));
        Map<String, String> environment = environment(home);
        environment.put("QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES", watched + "," + late);
        try (var operator = new PackagedOperator("patient", FreePorts.take(), environment);
                var ours = new TestCluster(client, watched, "ours")) {
            awaitReady(operator);
            ours.create("{stage: 0, replicas: 1}").run(1);
            ours.awaitCondition("Ready", "True");
            awaitWarning(operator, late);

            client.namespaces()
                    .resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(late)
                            .endMetadata()
                            .build())
                    .create();
            api.grantChartRights(home, List.of(watched, late));
            try (var theirs = new TestCluster(client, late, "theirs").create("{stage: 0, replicas: 1}")) {
                await("it is taken up")
                        .atMost(START)
                        .until(() -> theirs.workload().get() != null);
            }
        }
    }

    private static void awaitReady(PackagedOperator operator) {
        await(operator.name + " is ready, log in " + operator.log)
                .atMost(START)
                .until(() -> operator.code("/q/health/ready") == 200);
    }

    private static void awaitReconciled(TestCluster cluster, Duration patience) {
        await("the spec as it is now is observed")
                .atMost(patience)
                .until(() -> cluster.get()
                        .getMetadata()
                        .getGeneration()
                        .equals(cluster.status().observedGeneration()));
    }

    /** It is ready, and says when it is asked whether it is that it cannot look after that namespace. */
    private static void awaitWarning(PackagedOperator operator, String namespace) {
        await("a warning, log in " + operator.log)
                .atMost(START)
                .until(
                        () -> operator.code("/q/health/ready") == 200
                                && Files.readString(operator.log)
                                        .contains(
                                                "RingRiftClusters of namespace " + namespace
                                                        + " are not being reconciled: cannot watch ConfigMap, NetworkPolicy, PersistentVolumeClaim, Pod,"));
    }

    private static void awaitLog(PackagedOperator operator, String words) {
        await("\"" + words + "\" in " + operator.log)
                .atMost(TAKE_OVER)
                .until(() -> Files.readString(operator.log).contains(words));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> environment(String home) {
        Map<String, String> environment = new HashMap<>(api.operatorEnvironment());
        environment.put("KUBERNETES_NAMESPACE", home);
        environment.put("RINGRIFT_LEASE_NAME", "ringrift-operator");
        environment.put("RINGRIFT_AGENT_IMAGE", "ringrift/agent:test");
        return environment;
    }

    private static String holder(String namespace) {
        Lease lease = client.leases()
                .inNamespace(namespace)
                .withName("ringrift-operator")
                .get();
        return lease == null ? null : lease.getSpec().getHolderIdentity();
    }
}
