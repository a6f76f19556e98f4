package io.ringrift.operator.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.secrets.pki.ClusterTls.Outcome.Ready;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An agent on a starved machine, whose TLS handshake takes longer than anybody waits for it. */
class SlowHandshakeTest {
    private static final long LATE_MILLIS = AgentConnections.CONNECT_MILLIS + 500;

    private final Vertx vertx = Vertx.vertx();
    private final Ready cluster = TlsAgents.authority("slow");
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();

    @AfterEach
    void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void leavesNoConnectionOpen() {
        AgentClient client = new AgentClient(
                AgentConnections.open(vertx),
                Optional.of(cluster.agents().get(ClusterTls.AUTHORITY_CERTIFICATE)),
                () -> true);
        AgentEndpoint endpoint =
                new AgentEndpoint("slow-0", "uid", "127.0.0.1", slow(TlsAgents.serve(vertx, cluster, "slow-0")));

        assertThat(client.status(endpoint).toCompletionStage().toCompletableFuture())
                .failsWithin(Duration.ofSeconds(20));
        assertThat(client.events(endpoint).toCompletionStage().toCompletableFuture())
                .failsWithin(Duration.ofSeconds(20));

        await("what was opened is closed")
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(closed).hasValue(opened.get()).hasPositiveValue());
    }

    /** Hands on to the agent, but late. */
    private int slow(int agent) {
        return TlsAgents.join(vertx.createNetServer()
                        .connectHandler(client -> {
                            opened.incrementAndGet();
                            client.closeHandler(over -> closed.incrementAndGet());
                            client.pause();
                            vertx.setTimer(
                                    LATE_MILLIS,
                                    due -> vertx.createNetClient()
                                            .connect(agent, "127.0.0.1")
                                            .onSuccess(server -> join(client, server)));
                        })
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    private static void join(NetSocket client, NetSocket server) {
        server.handler(client::write);
        client.handler(server::write);
        client.resume();
    }
}
