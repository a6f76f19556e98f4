package io.ringrift.operator.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.secrets.pki.CertificateAuthority;
import io.ringrift.operator.secrets.pki.HostNames;
import io.ringrift.operator.secrets.pki.Identity;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Agents whose pods have an IPv6 address. */
class Ipv6AgentTest {
    private final Vertx vertx = Vertx.vertx();
    private final BlockingQueue<String> hosts = new LinkedBlockingQueue<>();

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private void drains(HttpServerOptions options, Optional<String> authority) throws Exception {
        HttpServer server = vertx.createHttpServer(options)
                .requestHandler(request -> {
                    hosts.add(request.getHeader("Host"));
                    request.response().setStatusCode(202).end();
                })
                .listen(0, "::1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
        AgentClient client = new AgentClient(AgentConnections.open(vertx), authority, () -> true);
        // The client gives up after two seconds, which the first handshake of a JVM may take on a busy machine.
        await().ignoreExceptions()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> client.drain(new AgentEndpoint("six-0", "uid", "::1", server.actualPort()), "token")
                        .toCompletionStage()
                        .toCompletableFuture()
                        .thenApply(drained -> true)
                        .get(10, TimeUnit.SECONDS));
        assertThat(hosts.poll()).isEqualTo("[::1]:" + server.actualPort());
    }

    @Test
    void isReachedPlainly() throws Exception {
        drains(new HttpServerOptions(), Optional.empty());
    }

    @Test
    void isReachedByTls() throws Exception {
        SecureRandom random = new SecureRandom();
        CertificateAuthority authority = CertificateAuthority.create("default", "six", Instant.now(), random);
        Identity identity = authority.issue(new HostNames(List.of("six-0")), Instant.now(), random);
        drains(
                new HttpServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(new PemKeyCertOptions()
                                .addCertValue(Buffer.buffer(identity.certificatePem()))
                                .addKeyValue(Buffer.buffer(identity.privateKeyPem()))),
                Optional.of(authority.certificatePem()));
    }
}
