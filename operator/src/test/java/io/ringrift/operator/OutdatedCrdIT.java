package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The operator is upgraded before its CRDs. This changes CRDs, so it has an API server of its own. */
@Tag("long")
class OutdatedCrdIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private volatile Duration clockAhead = Duration.ZERO;

    @Test
    void theWayBackWorksAndTheStatusNamesTheCrdUntilItIsUpgraded() {
        try (KubeApi api = KubeApi.start()) {
            api.installCrd();
            removeField(api, "ringriftclusters", "rollout/properties/settling");
            removeField(api, "ringriftclusters", "acceptedSpec");
            removeField(api, "ringriftclusters", "history/items/properties/message");
            removeField(api, "ringriftpools", "rollout");
            String namespace = api.newNamespace();
            try (var _ = RunningOperator.withClock(() -> Instant.now().plus(clockAhead), api, namespace);
                    var cluster = new TestCluster(api.client(), namespace, "demo")) {
                cluster.create("{stage: 4, replicas: 3, rollout: {verify: 0s}}")
                        .run(3)
                        .awaitCondition("RolledOut", "True");
                api.client().resource("""
                        apiVersion: ringrift.io/v1alpha1
                        kind: RingRiftPool
                        metadata: {name: gpu, namespace: %s}
                        spec: {cluster: demo, replicas: 0}
                        """.formatted(namespace)).create();
                var pool = api.client()
                        .resources(RingRiftPool.class)
                        .inNamespace(namespace)
                        .withName("gpu");

                cluster.edit("{stage: 0}");
                cluster.awaitStatus("stage 0", status -> Objects.equals(status.stage(), 0));
                cluster.awaitMessage("Degraded", "CRD ringriftclusters.ringrift.io");
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(
                                        pool.get().knownStatus().degradation().map(Condition::getReason))
                                .contains("CrdOutdated"));
                var writes = new AtomicLong();
                await("no status is written")
                        .atMost(PATIENCE)
                        .during(Duration.ofSeconds(3))
                        .until(() -> statusWrites(api), count -> writes.getAndSet(count) == count);

                assertThat(api.run("kubectl", "apply", "--server-side", "--force-conflicts", "-f", "../crds")
                                .status())
                        .isZero();
                await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                    clockAhead = clockAhead.plusMinutes(1);
                    cluster.edit("{rollout: {soak: " + clockAhead.toMinutes() + "h}}");
                    assertThat(cluster.condition("Degraded").getStatus()).isEqualTo("False");
                    assertThat(pool.get().knownStatus().degradation()).isEmpty();
                });
                assertThat(cluster.status().history().getFirst().message())
                        .as("kept in memory")
                        .isNotBlank();
            }
        }
    }

    private static long statusWrites(KubeApi api) {
        return api.writes().stream()
                .filter(write -> write.resource().matches("ringrift.*/status"))
                .count();
    }

    private static void removeField(KubeApi api, String plural, String field) {
        String path = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/" + field;
        KubeApi.Said said = api.run(
                "kubectl",
                "patch",
                "crd",
                plural + ".ringrift.io",
                "--type=json",
                "-p",
                "[{op: remove, path: " + path + "}]");
        assertThat(said.status()).as(said.output()).isZero();
    }
}
