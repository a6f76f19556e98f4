package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** For up to 30 s after a CRD is installed, OpenShift's rule for owners does not know its kind. */
@ExtendWith(SharedKubeApi.class)
@Tag("long")
class FirstInstallationIT {
    @Test
    void anOwnerOfAnUnknownKindIsATemporaryRefusal(KubeApi api) {
        String namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of(namespace));
        ConfigMap owned = new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName("demo")
                .withOwnerReferences(new OwnerReference("example.com/v1", true, true, "NotYetKnown", "demo", "1"))
                .endMetadata()
                .build();

        try (var client = api.newOperatorClient()) {
            await().untilAsserted(() -> {
                Obstacle refusal = new ObjectWrites(InstantSource.system())
                        .send(owned, () -> client.resource(owned).create())
                        .orElseThrow();
                assertThat(refusal.words()).contains("NotYetKnown");
                assertThat(refusal.outage()).as(refusal.words()).isTrue();
            });
        }
    }
}
