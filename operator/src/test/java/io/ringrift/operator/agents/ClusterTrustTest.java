package io.ringrift.operator.agents;

import static io.ringrift.operator.agents.TlsAgents.authority;
import static io.ringrift.operator.agents.TlsAgents.join;
import static io.ringrift.operator.agents.TlsAgents.serve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.secrets.pki.ClusterTls.Outcome.Ready;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clusters share one client, and each is trusted for its own agents alone. */
class ClusterTrustTest {
    private final Vertx vertx = Vertx.vertx();
    private final AgentConnections connections = AgentConnections.open(vertx);
    private final Ready here = authority("here");
    private final Ready elsewhere = authority("elsewhere");
    private final AgentEndpoint endpoint =
            new AgentEndpoint("demo-0", "uid", "127.0.0.1", serve(vertx, here, "demo-0"));

    @AfterEach
    void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void agentsAreTrustedByTheirOwnClustersAuthorityAlone() {
        AgentClient client = client(here);
        // The first handshakes of a JVM may take longer than an agent is given.
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                join(client.poll(endpoint).answer()).report().nodeId())
                        .isEqualTo("demo-0"));
        assertThatThrownBy(() -> join(client(elsewhere).poll(endpoint).answer()))
                .hasCauseInstanceOf(AgentException.class)
                .hasMessageContaining("TLS failed: its certificate is not from this cluster's CA");
    }

    @Test
    void aCertificateOutsideItsTimeAndAPortWithoutTlsAreNamed() {
        Map.of(Duration.ofDays(1), "is not valid yet", Duration.ofDays(-800), "has expired")
                .forEach((offset, words) -> {
                    Ready cluster = (Ready) ClusterTls.decide(
                            "games",
                            "demo",
                            "cluster.local",
                            Map.of(),
                            Map.of(),
                            Instant.now().plus(offset),
                            new SecureRandom());
                    assertFails(cluster, serve(vertx, cluster, "demo-0"), words);
                });
        int plain = join(vertx.createNetServer()
                        .connectHandler(socket -> socket.write("HTTP/1.1 400 Bad Request\r\n\r\n"))
                        .listen(0, "127.0.0.1"))
                .actualPort();
        assertFails(here, plain, "it answers without TLS");
    }

    private void assertFails(Ready cluster, int port, String words) {
        AgentEndpoint agent = new AgentEndpoint("demo-0", "uid", "127.0.0.1", port);
        assertThatThrownBy(() -> join(client(cluster).poll(agent).answer())).hasMessageContaining(words);
    }

    @Test
    void whoIsNotLookedAfterAnyMoreIsNotTrustedEither() {
        AgentClient client = client(here);
        client.close();
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> join(client.poll(endpoint).answer()))
                .isInstanceOf(CompletionException.class)
                .hasMessageContaining("TLS failed"));
    }

    private AgentClient client(Ready cluster) {
        return new AgentClient(
                connections, Optional.of(cluster.agents().get(ClusterTls.AUTHORITY_CERTIFICATE)), () -> true);
    }
}
