package io.ringrift.operator;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import io.ringrift.operator.testing.TlsHook;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write that a webhook holds ends a reconciliation early, in the record step or in the act step. */
@ExtendWith(SharedKubeApi.class)
@Tag("long")
class HeldWritesIT {
    /** The API server gives up on the webhook after 30 s. */
    private static final Duration WHILE_IT_HANGS = Duration.ofSeconds(28);

    @ParameterizedTest
    @CsvSource({"ringriftclusters/status", "statefulsets"})
    void theLeadersLabelMovesMeanwhile(String resource, KubeApi api) {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.in(api, namespace);
                var cluster = new TestCluster(api.client(), namespace, "held");
                var webhook = new TlsHook("localhost")) {
            webhook.hang();
            String address = "{url: '%s', caBundle: %s}"
                    .formatted(
                            webhook.url("/"),
                            Base64.getEncoder().encodeToString(webhook.ca().getBytes(StandardCharsets.UTF_8)));
            HasMetadata rule = Webhooks.register(cluster, address, resource, "object.spec.replicas == 4", "Fail");
            try {
                cluster.create("{stage: 0, replicas: 3}").run(3).awaitCondition("Ready", "True");
                cluster.edit("{replicas: 4}");
                await("the write").until(() -> !webhook.paths().isEmpty());

                cluster.nodes.elect(2, 2);

                await().atMost(WHILE_IT_HANGS).until(cluster::labelledAsLeader, List.of("held-2")::equals);
            } finally {
                api.client().resource(rule).delete();
            }
        }
    }
}
