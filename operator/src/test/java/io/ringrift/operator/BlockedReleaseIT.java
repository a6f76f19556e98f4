package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A release that cannot reach the pods says why, and the command that it prints frees it. */
@ExtendWith(SharedKubeApi.class)
class BlockedReleaseIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TEMPLATE = "template: {spec: {containers: [{name: w, image: %s}]}}";

    private static KubeApi api;
    private static String namespace;
    private static RunningOperator operator;

    private TestCluster cluster;

    @BeforeAll
    static void start(KubeApi shared) {
        api = shared;
        namespace = api.newNamespace();
        operator = RunningOperator.in(api, namespace);
    }

    @AfterEach
    void remove() {
        cluster.close();
    }

    @AfterAll
    static void stop() {
        operator.close();
    }

    @Test
    void aSecondBudgetIsDeleted() {
        run("twice", "replicas: 3");
        createBudget(2);

        release();

        assertThat(pasteAdvice("PodDisruptionBudget twice-old overlaps")).startsWith("kubectl delete pdb");
        awaitReplacementOf(3);
    }

    @Test
    void aBudgetOverUnreadyPodsLetsThemGo() {
        run("outage", "replicas: 3, disruptionBudget: false");
        IntStream.range(0, 3).forEach(ordinal -> cluster.nodes.ready(ordinal, false));
        cluster.awaitMessage("Ready", "0 of 3");
        createBudget(2);

        release();

        assertThat(pasteAdvice("PodDisruptionBudget outage-old keeps unready pods"))
                .contains("AlwaysAllow");
        awaitReplacementOf(3);
    }

    @Test
    void aBudgetThatSparesNoPodIsDeleted() {
        run("single", "replicas: 1");
        createBudget(1);

        release();

        assertThat(pasteAdvice("PodDisruptionBudget single-old allows no eviction"))
                .startsWith("kubectl delete pdb");
        awaitReplacementOf(1);
    }

    @Test
    void thePodsOfADeadNodeAreDeleted() {
        run("dead", "replicas: 5");
        cluster.nodes.agent(4).close();
        // This is what the node controller leaves of a pod that was ready.
        paste("""
                kubectl patch pod dead-4 -n %s --subresource=status --type=merge -p '{"status": {
                  "startTime": "2026-01-01T00:00:00Z",
                  "conditions": [
                    {"type": "Ready", "status": "False", "lastTransitionTime": "2026-01-02T00:00:00Z"},
                    {"type": "ContainersReady", "status": "True"}]}}'""".formatted(namespace));
        cluster.awaitMessage("Converged", "waiting for dead-4");

        release();

        cluster.awaitMessage("PodsUpdated", "4 of 5");
        pasteAdvice("node node-4");
        cluster.awaitCondition("PodsUpdated", "True");
        assertThat(cluster.nodes.replaced()).containsExactlyInAnyOrder("dead-0", "dead-1", "dead-2", "dead-3");
    }

    /** The new pod would read an old generation, and lead under an epoch that its predecessor has used. */
    @Test
    void noPodIsReplacedWhileTheConfigMapIsRefused() {
        run("stale", "replicas: 1");
        freezeConfigMap();
        cluster.nodes.elect(0, 5_000_001);
        cluster.awaitCondition("ObjectsApplied", "False");

        release();

        cluster.awaitMessage("PodsUpdated", "ConfigMap stale-runtime");
        assertThat(cluster.nodes.replaced()).isEmpty();
        paste("kubectl delete configmap stale-runtime -n " + namespace);
        awaitReplacementOf(1);
    }

    @Tag("long")
    @Test
    void noPodStartsFromZeroWhileTheConfigMapIsRefused() {
        cluster = new TestCluster(api.client(), namespace, "asleep").create("{stage: 0, replicas: 0}");
        cluster.awaitCondition("Ready", "True");
        freezeConfigMap();

        cluster.edit("{replicas: 2, agent: {logLevel: DEBUG}}");

        cluster.awaitMessage("Ready", "0 of 2", "asleep-runtime");
        // The first reconciliation only records the start, so await a later one.
        cluster.edit("{replicas: 3}");
        cluster.awaitMessage("Ready", "0 of 3");
        assertThat(cluster.workload().get().getSpec().getReplicas()).isZero();
        paste("kubectl delete configmap asleep-runtime -n " + namespace);
        await().atMost(PATIENCE).until(() -> cluster.workload().get().getSpec().getReplicas() == 3);
    }

    @Test
    void anEditOfTheStatefulSetIsAnsweredWithWhatToEdit() {
        run("edited", "replicas: 1");
        release();
        awaitReplacementOf(1);
        paste("kubectl rollout restart statefulset/edited -n " + namespace);
        awaitReplacementOf(2);
        assertThat(warnings()).isEmpty();

        paste("kubectl set image statefulset/edited w=v3 -n " + namespace);
        awaitWarning("restored the template", "spec.template of RingRiftCluster edited");
        paste("kubectl scale statefulset/edited --replicas=2 -n " + namespace);
        awaitWarning("restored the replicas", "spec.replicas of RingRiftCluster edited");
        paste("kubectl set env statefulset/edited -c w COLOR=red -n " + namespace);
        awaitWarning("replaces no pod", "spec.template of RingRiftCluster edited");
    }

    private void run(String name, String fields) {
        cluster = new TestCluster(api.client(), namespace, name)
                .create("{stage: 0, " + fields + ", " + TEMPLATE.formatted("v1") + "}");
        cluster.nodes.newPodsRunApart();
        cluster.run(cluster.get().getSpec().replicas());
        cluster.nodes.control(cluster.port);
        cluster.awaitCondition("Ready", "True");
    }

    private void release() {
        cluster.edit("{" + TEMPLATE.formatted("v2") + "}");
    }

    private void createBudget(int minAvailable) {
        paste("kubectl create pdb %1$s-old -n %2$s --selector=ringrift.io/cluster=%1$s --min-available=%3$d"
                .formatted(cluster.name, namespace, minAvailable));
    }

    private void freezeConfigMap() {
        paste("kubectl patch configmap %s-runtime -n %s -p '{\"immutable\":true}'".formatted(cluster.name, namespace));
    }

    /** Waits until the roll names that cause, and runs and returns the command that it prints. */
    private String pasteAdvice(String cause) {
        String message = TestCluster.condition(cluster.awaitMessage("PodsUpdated", cause), "PodsUpdated")
                .getMessage();
        String command = message.substring(message.indexOf('`') + 1, message.lastIndexOf('`'));
        paste(command);
        return command;
    }

    private static void paste(String command) {
        KubeApi.Said said = api.paste(command);
        assertThat(said.status()).as("%s: %s", command, said.output()).isZero();
    }

    private void awaitReplacementOf(int pods) {
        await().atMost(PATIENCE).until(() -> cluster.nodes.replaced().size() == pods);
        cluster.awaitCondition("PodsUpdated", "True");
    }

    private List<String> warnings() {
        return cluster.events("StatefulSetEdited").stream()
                .filter(event -> event.getType().equals("Warning"))
                .map(event -> event.getMessage())
                .toList();
    }

    private void awaitWarning(String... phrases) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(warnings())
                        .anySatisfy(message -> assertThat(message).contains(phrases)));
    }
}
