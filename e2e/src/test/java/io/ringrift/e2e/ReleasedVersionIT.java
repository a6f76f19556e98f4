package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The released operator, chart and agents, and then this version's operator on what they made. */
@Tag("long")
@OnKubernetes
@Order(8)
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
        release.replaceWith(released);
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
    void anUpgradeOfTheOperatorRestartsNothingAndKeepsEverySecret(Kubernetes kubernetes, Release release) {
        upgrade(release);
        assertThat(cluster.lives()).isEqualTo(lives);
        assertThat(secrets(kubernetes)).containsAllEntriesOf(secrets);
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
    void theOperatorCanGoBackAndComeAgain(Kubernetes kubernetes, Release release) {
        release.rollBack();
        cluster.awaitReconciliation();
        cluster.awaitReadyWith(3);
        cluster.walkTo(2);
        upgrade(release);
        cluster.walkTo(3);
        assertThat(cluster.lives()).isEqualTo(lives);
        assertThat(secrets(kubernetes)).containsAllEntriesOf(secrets);
    }

    @Test
    @Order(4)
    void itsAgentsAreReplacedPodByPod(Kubernetes kubernetes) {
        long epoch = cluster.epoch();
        cluster.replaceAgents();
        cluster.awaitReadyWith(3);
        assertThat(cluster.epoch()).isGreaterThanOrEqualTo(epoch);
    }

    private static void upgrade(Release release) {
        release.upgradeFromReleased();
        cluster.awaitReconciliation();
        cluster.awaitReadyWith(3);
    }

    private static Map<String, Map<String, String>> secrets(Kubernetes kubernetes) {
        return kubernetes.client().secrets().inNamespace("former").list().getItems().stream()
                .collect(Collectors.toMap(
                        secret -> secret.getMetadata().getName(), Secret::getData, (one, other) -> one, TreeMap::new));
    }
}
