package io.ringrift.agent.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ringrift.agent.security.CertificateTrouble;
import io.ringrift.agent.security.Certificates;
import io.ringrift.agent.security.TlsStreams;
import java.io.EOFException;
import java.io.File;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Raft's TLS with itself, and with Java's TLS, which an agent without BoringSSL uses. */
@Tag("slow")
class TlsWireTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Certificates certificates = new Certificates().authority("ca");
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

    @TempDir
    private Path root;

    private record Ends(Wire client, Future<Wire> server) {}

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest(name = "{0} key, {1} calls {2}")
    @CsvSource({"EC, agent, agent", "EC, agent, java", "EC, java, agent", "RSA, agent, agent", "P-521, agent, agent"})
    void framesArriveWhole(String key, String client, String server) throws Exception {
        certificates.issue("ca", "peer", key, root);
        Ends ends = connect(sockets(client, root), sockets(server, root));
        Wire accepted = ends.server.get();
        byte[] body = new byte[40_000];
        new Random(1).nextBytes(body);

        ends.client.write(new Frame(Frame.Kind.APPEND, 1, 0, body));
        accepted.write(accepted.read(Frame.MAX_BODY));

        assertThat(ends.client.read(Frame.MAX_BODY).body()).isEqualTo(body);
    }

    @Test
    void aConnectionOutlastsATimeoutAndEndsWithItsSocket() throws Exception {
        certificates.issue("ca", "peer", "EC", root);
        Sockets sockets = sockets("agent", root);
        Ends ends = connect(sockets, sockets);
        Wire accepted = ends.server.get();

        accepted.patience(Duration.ofMillis(10));
        assertThat(accepted.readSoon()).isEmpty();
        accepted.patience(TIMEOUT);
        ends.client.write(Frame.without(Frame.Kind.AGAIN, 7, 0));
        assertThat(accepted.readSoon().map(Frame::call)).contains(7L);

        accepted.close();
        assertThatThrownBy(() -> accepted.write(Frame.without(Frame.Kind.SAME, 7, 0)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> ends.client.read(Frame.MAX_BODY)).isInstanceOf(EOFException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent", "java"})
    void bothSidesLearnThatACertificateIsRefused(String client) throws Exception {
        Path expired = root.resolve("expired");
        certificates.issue("ca", "expired", "EC", expired, Duration.ofDays(-2), Duration.ofDays(1));
        certificates.issue("ca", "peer", "EC", root);
        Ends ends = connect(sockets(client, expired), sockets("agent", root));

        assertThatThrownBy(ends.server::get).cause().hasMessageContaining("it was not renewed");
        assertThat(CertificateTrouble.ofPeer(catchThrowable(() -> ends.client.read(Frame.MAX_BODY))))
                .hasValueSatisfying(why -> assertThat(why).startsWith("it refuses this node's certificate"));
    }

    @Test
    void aPeerWithoutACertificateOfTheAuthorityIsRefused() throws Exception {
        certificates.issue("ca", "peer", "EC", root);
        Sockets agent = sockets("agent", root);
        Sockets anonymous = Sockets.tls(_ -> SslContextBuilder.forClient()
                .trustManager(root.resolve("ca.crt").toFile())
                .endpointIdentificationAlgorithm(null)
                .build());
        assertThatThrownBy(connect(anonymous, agent).server::get).hasCauseInstanceOf(IOException.class);

        Path stranger = root.resolve("stranger");
        certificates.authority("other").issue("other", "stranger", "EC", stranger);
        assertThatThrownBy(() -> connect(agent, sockets("agent", stranger)))
                .hasMessageContaining("does not chain to ca.crt");
    }

    @ParameterizedTest(name = "{0}, {1}, {2} bytes at a time")
    @CsvSource({
        "OPENSSL, TLSv1.3, 1",
        "OPENSSL, TLSv1.3, 99999",
        "OPENSSL, TLSv1.2, 7",
        "JDK, TLSv1.3, 7",
        "JDK, TLSv1.2, 99999"
    })
    void splitRecordsOfJavasSocketArriveUntilItSaysGoodbye(SslProvider library, String protocol, int piece)
            throws Exception {
        byte[] body = new byte[40_000];
        new Random(1).nextBytes(body);
        TlsStreams server = serve(library, piece, raw -> {
            SSLSocket tls = javaSocket(raw, protocol);
            tls.getOutputStream().write(body);
            if (protocol.equals("TLSv1.3")) {
                // This updates the keys of both sides.
                tls.startHandshake();
            }
            tls.getOutputStream().write(42);
            tls.getOutputStream().write(tls.getInputStream().read());
            tls.shutdownOutput();
        });

        assertThat(server.input().readNBytes(body.length)).isEqualTo(body);
        server.output().write(server.input().read() + 1);
        assertThat(server.input().read()).isEqualTo(43);
        assertThatThrownBy(server.input()::read).isInstanceOf(EOFException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "OPENSSL, 1703030020",
        "OPENSSL, 170303ffff",
        "OPENSSL, 474554202f",
        "JDK, 1703030020",
        "JDK, 1703035000"
    })
    void aDamagedRecordEndsTheConnection(SslProvider library, String header) throws Exception {
        TlsStreams server = serve(library, 1_000, raw -> {
            javaSocket(raw, "TLSv1.3").getInputStream().read();
            raw.getOutputStream().write(Arrays.copyOf(HexFormat.of().parseHex(header), 30_000));
        });

        server.output().write(1);
        assertThatThrownBy(server.input()::read).isInstanceOf(SSLException.class);
    }

    /** Returns the server's end after the handshake. Each of its reads gets at most {@code piece} bytes. */
    private TlsStreams serve(SslProvider library, int piece, ThrowingConsumer<Socket> client) throws Exception {
        certificates.issue("ca", "peer", "EC", root);
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Socket calling = new Socket(port.getInetAddress(), port.getLocalPort());
            Socket called = port.accept();
            called.setSoTimeout((int) TIMEOUT.toMillis());
            var in = new FilterInputStream(called.getInputStream()) {
                @Override
                public int read(byte[] into, int from, int length) throws IOException {
                    return super.read(into, from, Math.min(length, piece));
                }
            };
            var context = SslContextBuilder.forServer(
                            root.resolve("tls.crt").toFile(),
                            root.resolve("tls.key").toFile())
                    .sslProvider(library);
            var server = new TlsStreams(context.build(), "client", in, called.getOutputStream());
            open.addAll(List.of(calling, called, server));
            Thread.ofPlatform().daemon().start(() -> client.accept(calling));
            server.handshake();
            return server;
        }
    }

    private SSLSocket javaSocket(Socket raw, String protocol) throws IOException {
        var context = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(root.resolve("ca.crt").toFile())
                .build();
        var tls = (SSLSocket) context.context().getSocketFactory().createSocket(raw, "peer", raw.getPort(), false);
        tls.setEnabledProtocols(new String[] {protocol});
        return tls;
    }

    private Sockets sockets(String library, Path directory) {
        if (library.equals("agent")) {
            TlsSockets sockets = TlsSockets.reading(directory);
            open.add(sockets);
            return sockets.sockets();
        }
        File certificate = directory.resolve("tls.crt").toFile();
        File key = directory.resolve("tls.key").toFile();
        return Sockets.tls(client -> (client
                        ? SslContextBuilder.forClient().keyManager(certificate, key)
                        : SslContextBuilder.forServer(certificate, key).clientAuth(ClientAuth.REQUIRE))
                .sslProvider(SslProvider.JDK)
                .trustManager(directory.resolve("ca.crt").toFile())
                .endpointIdentificationAlgorithm(null)
                .build());
    }

    private Ends connect(Sockets client, Sockets server) throws IOException {
        var port = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        open.add(port);
        BufferedSocket calling = BufferedSocket.unconnected();
        open.add(calling);
        FutureTask<Wire> accepted = new FutureTask<>(() -> {
            BufferedSocket called = BufferedSocket.accepted(port.accept());
            open.add(called);
            return server.accepted(called, TIMEOUT);
        });
        Thread.ofPlatform().daemon().start(accepted);
        return new Ends(client.connect(calling, (InetSocketAddress) port.getLocalAddress(), TIMEOUT), accepted);
    }
}
