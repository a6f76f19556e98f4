package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A restore leaves objects without an owner, and OpenShift's admission plugin refuses to give some of them one. */
@Tag("long")
@ExtendWith(SharedKubeApi.class)
class OrphanedObjectsIT {

    @Test
    void theyStillFollowTheSpec(KubeApi api) {
        String namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of(namespace));
        try (var _ = RunningOperator.withChartRights(api, namespace);
                var cluster = new TestCluster(api.client(), namespace, "demo")) {
            cluster.create("{stage: 1, replicas: 3, rollout: {verify: 0s}}")
                    .run(3)
                    .awaitCondition("Ready", "True");
            for (var kind : List.of(Secret.class, ConfigMap.class)) {
                api.client()
                        .resources(kind)
                        .inNamespace(namespace)
                        .resources()
                        .forEach(object -> object.patch(
                                PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\": {\"ownerReferences\": null}}"));
            }

            cluster.edit("{stage: 0}");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(cluster.nodes.mounted()).containsEntry("RINGRIFT_MEMBERSHIP_MODE", "http"));
            cluster.awaitStatus("stage 0", status -> Objects.equals(status.stage(), 0));
            cluster.awaitCondition("RolledOut", "True");

            long writes = secretWrites(api, namespace);
            cluster.nodes.elect(1, 2);
            cluster.awaitMessage("LeaderElected", "demo-1");
            assertThat(secretWrites(api, namespace))
                    .as("the owner is not tried in a loop")
                    .isEqualTo(writes);
        }
    }

    private static long secretWrites(KubeApi api, String namespace) {
        return api.writes().stream()
                .filter(write ->
                        write.namespace().equals(namespace) && write.resource().equals("secrets"))
                .count();
    }
}
