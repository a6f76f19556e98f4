package io.ringrift.operator.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.model.Obstacle;
import java.net.ConnectException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ObjectWritesTest {
    private final ObjectWrites writes = new ObjectWrites(InstantSource.fixed(Instant.EPOCH));
    private final CompletableFuture<String> answer = new CompletableFuture<>();

    @Test
    void aLateRefusalDoesNotHoldUpTheCorrection() {
        assertThat(writes.send(wanted("typo"), () -> SlowRequests.result(answer)))
                .get()
                .matches(Obstacle::isUnanswered);

        answer.completeExceptionally(new KubernetesClientException("refused", 422, null));

        await().untilAsserted(() ->
                assertThat(writes.send(wanted("corrected"), () -> {})).isEmpty());
    }

    @Test
    void anApiServerThatIsAwayHasRefusedNothing() {
        var away = new KubernetesClientException("away", new ConnectException());
        answer.completeExceptionally(away);

        assertThatThrownBy(() -> writes.send(wanted("right"), () -> SlowRequests.result(answer)))
                .isSameAs(away);
        assertThat(writes.send(wanted("right"), () -> {})).isEmpty();
    }

    private static ConfigMap wanted(String text) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("a")
                .withName("demo")
                .endMetadata()
                .addToData("key", text)
                .build();
    }
}
