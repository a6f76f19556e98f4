package io.ringrift.agent.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.security.Certificates;
import io.ringrift.agent.security.TlsFiles;
import io.ringrift.agent.security.TlsMaterial;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers whose certificates do not count by this machine's clock, as where it is late. */
class DistrustTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final Vertx vertx = Vertx.vertx();
    private final Certificates certificates = new Certificates().authority("ca");

    @TempDir
    private Path files;

    private TlsMaterial own;

    @BeforeEach
    void issueOwn() {
        own = issue("own", DAY.negated());
    }

    @AfterEach
    void close() {
        vertx.close().await();
    }

    private TlsMaterial issue(String name, Duration start) {
        certificates.issue("ca", name, "EC", files.resolve(name), start, DAY.plus(DAY));
        return TlsMaterial.check(
                vertx, TlsFiles.read(vertx, files.resolve(name)).await());
    }

    @Test
    void aRequestIsNotSentAndTheClockIsNamed() {
        TlsMaterial early = issue("early", DAY);
        HttpServer server = vertx.createHttpServer(new HttpServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(early.server().getKeyCertOptions()))
                .requestHandler(request -> request.response().end("{}"))
                .listen(0, "::1")
                .await();
        PeerTransport transport = new PeerTransport(vertx, Optional.of(own.client()), Optional::empty);
        Address peer = new Address("::1", server.actualPort());

        // Connecting may take three seconds, which the first handshake of a JVM may need on a busy machine.
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThatThrownBy(() -> transport
                                .post(peer, new JsonObject(), Duration.ofSeconds(10))
                                .await())
                        .isInstanceOfSatisfying(
                                PeerTransport.NotSent.class,
                                unsent -> assertThat(unsent.isDistrust()).isTrue())
                        .hasMessageStartingWith("its certificate is valid from " + early.notBefore())
                        .hasMessageContaining("this machine's clock says")
                        .hasMessageContaining("this clock is behind"));

        KeptLog log = new KeptLog();
        PeerTroubles troubles = new PeerTroubles(log, () -> Duration.ZERO);
        for (int i = 0; i < 2; i++) {
            transport
                    .post(peer, new JsonObject(), Duration.ofSeconds(10))
                    .onComplete(done -> troubles.note(peer, Optional.of(done.cause())))
                    .otherwiseEmpty()
                    .await();
        }
        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARNING [Peers] " + peer + " is not trusted: its certificate is valid from");
    }

    @Test
    void raftsPeersAreToldApartInTheSameWords() {
        X509Certificate[] late =
                issue("late", DAY.negated().multipliedBy(5)).chain().toArray(X509Certificate[]::new);
        assertThatThrownBy(() -> own.checkPeer(late))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("this machine's clock says")
                .hasMessageContaining("it was not renewed, or this clock is ahead");
    }
}
