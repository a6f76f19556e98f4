package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Secret;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The released operator, chart and agents, and then this version's operator on what they made. Takes minutes, and the first time some more for the images of that
 * version: {@code RINGRIFT_E2E_RELEASED=yes make e2e}.
 */
@OnKubernetes
@Order(8)
@EnabledIfEnvironmentVariable(named = "RINGRIFT_E2E_RELEASED", matches = ".+")
@ParameterizedClass
@MethodSource("io.ringrift.e2e.Released#firstAndLast")
class ReleasedVersionIT {
    private static RingRift cluster;
    private static Map<String, String> lives;
    private static Map<String, Map<String, String>> secrets;

    @Parameter
    Released released;

    @BeforeParameterizedClassInvocation
    static void installTheReleasedVersion(Released released, Kubernetes kubernetes, Release release) {
        Path images = released.make("images");
        String tag = "released-" + released.name();
        Command.run(
                        Tools.project("hack/cluster").toString(),
                        "load",
                        "e2e",
                        images + "/agent.tar",
                        images + "/operator.tar")
                .ok();
        release.close();
        helm(
                kubernetes,
                "install",
                released.make("sources") + "/helm/ringrift",
                "--create-namespace",
                "--set=image.tag=" + tag + ",agent.image.tag=" + tag + ",logging.level=DEBUG");
        cluster = RingRift.of(
                kubernetes,
                "former",
                "former",
                "{stage: 0, replicas: 3, rollout: {soak: 0s, verify: 1s, steps: ['100%']}}");
        cluster.awaitReadyWith(3);
        cluster.walkTo(1);
        lives = cluster.lives();
        secrets = secrets(kubernetes);
    }

    @AfterParameterizedClassInvocation
    static void remove(Released released, Kubernetes kubernetes) {
        // It waits, because the next release is installed into the same namespace.
        kubernetes.kubectl("delete", "namespace", "former", "--ignore-not-found");
    }

    @Test
    @Order(1)
    void anUpgradeOfTheOperatorRestartsNothingAndKeepsEverySecret(Kubernetes kubernetes) {
        upgrade(kubernetes);
        assertThat(cluster.lives()).isEqualTo(lives);
        assertThat(secrets(kubernetes)).isEqualTo(secrets);
    }

    @Test
    @Order(2)
    void theFormerAgentsGoUpAndDownThroughTheStages() {
        cluster.walkTo(4);
        cluster.walkTo(0);
        assertThat(cluster.lives()).isEqualTo(lives);
    }

    @Test
    @Order(3)
    void theOperatorCanGoBackAndComeAgain(Kubernetes kubernetes) {
        kubernetes
                .helm("rollback", Release.NAME, "--namespace", Release.NAMESPACE, "--wait", "--timeout", "2m")
                .ok();
        works();
        cluster.walkTo(2);
        upgrade(kubernetes);
        cluster.walkTo(3);
        assertThat(cluster.lives()).isEqualTo(lives);
        assertThat(secrets(kubernetes)).isEqualTo(secrets);
    }

    @Test
    @Order(4)
    void itsAgentsAreReplacedPodByPod(Kubernetes kubernetes) {
        long epoch = cluster.epoch();
        cluster.kubectl(
                        "patch",
                        "rrc",
                        "former",
                        "--type=merge",
                        "-p",
                        "{\"spec\":{\"agent\":{\"image\":\"" + Release.image("agent") + "\"}}}")
                .ok();
        await().atMost(Duration.ofMinutes(4))
                .untilAsserted(() -> assertThat(cluster.pods())
                        .hasSize(3)
                        .allMatch(pod -> pod.getSpec().toString().contains(Release.image("agent"))));
        cluster.awaitReadyWith(3);
        assertThat(cluster.epoch()).isGreaterThanOrEqualTo(epoch);
    }

    /** With the values that the former chart was given. */
    private static void upgrade(Kubernetes kubernetes) {
        helm(
                kubernetes,
                "upgrade",
                Tools.project("helm/ringrift").toString(),
                "--reset-then-reuse-values",
                "--set=image.tag=,agent.image.tag=");
        works();
    }

    /** It looks after the cluster: what was taken away comes back. */
    private static void works() {
        cluster.kubectl("delete", "service", "former").ok();
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(cluster.objects()).contains("service/former"));
        cluster.awaitReadyWith(3);
    }

    private static void helm(Kubernetes kubernetes, String verb, String chart, String... more) {
        String[] arguments = new String[more.length + 8];
        System.arraycopy(
                new String[] {verb, Release.NAME, chart, "--namespace", Release.NAMESPACE, "--wait", "--timeout", "2m"},
                0,
                arguments,
                0,
                8);
        System.arraycopy(more, 0, arguments, 8, more.length);
        kubernetes.helm(arguments).ok();
    }

    private static Map<String, Map<String, String>> secrets(Kubernetes kubernetes) {
        return kubernetes.client().secrets().inNamespace("former").list().getItems().stream()
                .collect(Collectors.toMap(
                        secret -> secret.getMetadata().getName(), Secret::getData, (one, other) -> one, TreeMap::new));
    }
}
