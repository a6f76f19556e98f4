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
                .untilAsserted(
                        () -> assertThat(join(client.status(endpoint)).report().nodeId())
                                .isEqualTo("demo-0"));
        assertThatThrownBy(() -> join(client(elsewhere).status(endpoint)))
                .hasCauseInstanceOf(AgentException.class)
                .hasMessageContaining("TLS failed");
    }

    @Test
    void whoIsNotLookedAfterAnyMoreIsNotTrustedEither() {
        AgentClient client = client(here);
        client.close();
        await().untilAsserted(() -> assertThatThrownBy(() -> join(client.status(endpoint)))
                .isInstanceOf(CompletionException.class)
                .hasMessageContaining("TLS failed"));
    }

    private AgentClient client(Ready cluster) {
        return new AgentClient(
                connections, Optional.of(cluster.agents().get(ClusterTls.AUTHORITY_CERTIFICATE)), () -> true);
    }
}
