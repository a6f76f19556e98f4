package io.ringrift.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.net.URL;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A real API server behind a load balancer that forgets its connections, and tells neither side. */
@Tag("long")
@ExtendWith(SharedKubeApi.class)
class ApiConnectionsIT {
    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger forgettings = new AtomicInteger();

    @AfterEach
    void close() {
        done(vertx.close());
    }

    @Test
    void aWatchWhoseConnectionIsForgottenMissesNothing(KubeApi api) {
        String namespace = api.newNamespace();
        try (KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(new ConfigBuilder(api.client().getConfiguration())
                                .withMasterUrl("https://127.0.0.1:"
                                        + balance(api.client().getMasterUrl()))
                                .build())
                        .withHttpClientFactory(ApiConnections.endingAfter(Duration.ofSeconds(5), vertx))
                        .build();
                var informer = client.configMaps().inNamespace(namespace).inform()) {
            forgettings.incrementAndGet();
            api.client()
                    .resource(new ConfigMapBuilder()
                            .withNewMetadata()
                            .withNamespace(namespace)
                            .withName("meanwhile")
                            .endMetadata()
                            .build())
                    .create();

            await().atMost(Duration.ofSeconds(90))
                    .untilAsserted(
                            () -> assertThat(informer.getStore().listKeys()).contains(namespace + "/meanwhile"));
        }
    }

    /** Returns the port. */
    private int balance(URL server) {
        NetClient behind = vertx.createNetClient();
        return done(vertx.createNetServer()
                        .connectHandler(client -> {
                            int known = forgettings.get();
                            client.pause();
                            behind.connect(server.getPort(), server.getHost()).onSuccess(api -> {
                                api.handler(bytes -> passOn(known, () -> client.write(bytes)));
                                client.handler(bytes -> passOn(known, () -> api.write(bytes)))
                                        .resume();
                            });
                        })
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    private void passOn(int known, Runnable write) {
        if (forgettings.get() == known) {
            write.run();
        }
    }

    private static <T> T done(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
