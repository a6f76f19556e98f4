package io.ringrift.agent.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.process.TcpProxy;
import io.vertx.core.Vertx;
import io.vertx.core.net.ClientSSLOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClosedConnectionTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aClosedPortBehindAProxyIsARefusal(boolean tls, boolean resets) throws Exception {
        try (TcpProxy proxy = new TcpProxy(FreePorts.take(1).getFirst(), resets)) {
            PeerTransport transport = transport(tls);
            // The closing races with the request, so the failure differs from one attempt to the next.
            for (int i = 0; i < 20; i++) {
                assertThat(failure(transport, proxy, Duration.ofSeconds(30))).matches(ClosedConnection::isRefusal);
            }
            assertThat(proxy.accepted()).isEqualTo(40);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSilentTargetBehindAProxyIsNoRefusal(boolean tls) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TcpProxy proxy = new TcpProxy(silent.getLocalPort(), false)) {
            assertThat(failure(transport(tls), proxy, Duration.ofMillis(300)))
                    .matches(failure -> !ClosedConnection.isRefusal(failure));
        }
    }

    private PeerTransport transport(boolean tls) {
        ClientSSLOptions options = new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("");
        return new PeerTransport(vertx, Optional.of(options).filter(any -> tls), Optional::empty);
    }

    private static Throwable failure(PeerTransport transport, TcpProxy proxy, Duration timeout) {
        return ClosedConnection.retryOnce(
                        () -> transport.exchange(proxy.address(), PeerTransport.Ask.get("/health/live"), timeout))
                .<Throwable>map(answer -> null)
                .otherwise(failure -> failure)
                .await();
    }
}
