package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Secret;
import io.ringrift.client.NewWork;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A released cluster at stage 4 gets this version's operator, and then its agents, pod by pod. */
@OnKubernetes
@Order(9)
@ParameterizedClass
@MethodSource("io.ringrift.e2e.Released#toUpgrade")
class RollingUpgradeIT {
    private static final int PODS = 3;

    private static Kubernetes kubernetes;
    private static String namespace;
    private static RingRift ring;
    private static String waitingItem;
    private static Map<String, String> lives;
    private static Map<String, Map<String, String>> secrets;

    @Parameter
    Released released;

    @BeforeParameterizedClassInvocation
    static void install(Released released, Kubernetes started, Release release) {
        kubernetes = started;
        namespace = "upgrade-" + released.name();
        release.replaceWith(released);
        ring = RingRift.of(kubernetes, namespace, "old", """
                {stage: 4, replicas: 3, storage: {size: 1Gi}, security: {tls: true},
                 rollout: {soak: 0s, verify: 1s, steps: ['100%']}}""");
        ring.walkTo(4);
        ring.awaitReadyWith(PODS);
        Fleet.withClient(ring, client -> {
            client.keys().put("kept", "value");
            waitingItem = client.work().submit(NewWork.of("later")).id();
        });
        lives = ring.lives();
        secrets = secrets();
        assertThat(secrets).isNotEmpty();
    }

    @AfterParameterizedClassInvocation
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Order(1)
    void anUpgradeOfTheOperatorRestartsNothingAndKeepsEverySecret(Release release) {
        release.upgradeFromReleased();
        assertUndisturbed();
    }

    @Tag("long")
    @Test
    @Order(2)
    void theStagesChangeWhileTheOperatorGoesBackAndComesAgain(Release release) {
        ring.walkTo(0);
        ring.walkTo(2);
        release.rollBack();
        assertUndisturbed();
        ring.walkTo(3);
        release.upgradeFromReleased();
        assertUndisturbed();
        ring.walkTo(0);
        ring.walkTo(4);
        assertUndisturbed();
    }

    @Tag("long")
    @Test
    @Order(3)
    void anotherDefaultAgentChangesNoClusterAndAStandbyOperatorTakesOver(Release release) {
        long generation = ring.statefulSet().getMetadata().getGeneration();
        String first = release.holder();

        release.upgrade("replicas=2", "agent.image.tag=9.9.9");

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(release.holder()).isNotIn(first, ""));
        assertUndisturbed();
        assertThat(ring.statefulSet().getMetadata().getGeneration()).isEqualTo(generation);

        String second = release.holder();
        kubernetes
                .kubectl("delete", "pod", "-n", Release.NAMESPACE, second, "--grace-period=0", "--force")
                .ok();
        await().atMost(Duration.ofMinutes(1)).until(() -> !release.holder().equals(second));
        ring.kubectl("delete", "service", "old").ok();
        await().atMost(Duration.ofSeconds(30)).until(() -> ring.objects().contains("service/old"));
    }

    @Test
    @Order(4)
    void anUpgradeOfTheAgentsKeepsTheState() {
        long epoch = ring.epoch();

        ring.replaceAgents();

        ring.awaitReadyWith(PODS);
        assertThat(ring.column("STAGE")).isEqualTo("4");
        assertThat(ring.epoch()).isGreaterThanOrEqualTo(epoch);
        Fleet.withClient(ring, client -> {
            assertThat(client.keys().get("kept").orElseThrow().value().asText()).isEqualTo("value");
            assertThat(client.work().get(waitingItem).status()).isEqualTo("pending");
            assertThat(client.keys().put("written", "afterwards")).isPositive();
        });
    }

    private static void assertUndisturbed() {
        ring.awaitReconciliation();
        ring.awaitReadyWith(PODS);
        assertThat(ring.lives()).isEqualTo(lives);
        assertThat(secrets()).containsAllEntriesOf(secrets);
    }

    private static Map<String, Map<String, String>> secrets() {
        return kubernetes.client().secrets().inNamespace(namespace).list().getItems().stream()
                .collect(Collectors.toMap(secret -> secret.getMetadata().getName(), Secret::getData));
    }
}
