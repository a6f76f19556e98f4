package io.ringrift.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.http.connections.ConnectionGuard;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.message.StreamedBody;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.UploadStream;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.Download;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.security.Credential;
import io.ringrift.agent.telemetry.LogLines;
import io.ringrift.agent.telemetry.Metrics;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads and uploads over real sockets, on a given clock. The path /forwarded passes /download on, as a follower does. */
class SlowTransferTest implements TokenGate {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int PIECE = 1 << 20;

    /** Far more than the sockets buffer. */
    private static final int PIECES = 64;

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final AtomicReference<Duration> now = new AtomicReference<>(Duration.ZERO);
    private final ConnectionGuard guard = new ConnectionGuard(now::get, () -> 10);
    private final Dispatcher dispatcher = new Dispatcher(
            new AccessRules(new Credential(Optional.empty()), host -> false, () -> false),
            this,
            new Responder(new Metrics(now::get, "0.1.0"), guard, now::get),
            guard,
            now::get,
            System.getLogger(SlowTransferTest.class.getName()));
    private final PeerTransport peers = new PeerTransport(vertx, Optional.empty(), Optional::empty);
    private final LogLines log = new LogLines(Responder.class);
    private final AtomicInteger uploaded = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger();
    private volatile int unreadablePiece = -1;
    private volatile Future<Reply> restored = Future.succeededFuture(Reply.ok(new JsonObject()));
    private int port;

    @BeforeEach
    void listen() {
        Body upload = new Body.Upload(() -> Future.succeededFuture(new Body.Upload.Limit(10, length -> "")));
        RouteTable routes = new RouteTable(List.of(
                Route.read(
                        "/download", request -> new Reply.Growing("application/octet-stream", Map.of(), new Pieces())),
                Route.readAsync("/forwarded", request -> forward()),
                new Route("POST", "/upload", Route.Access.OPEN, upload, Query.NONE, this::receive)));
        port = vertx.createHttpServer()
                .connectionHandler(guard::opened)
                .requestHandler(routes.router(vertx, dispatcher))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
    }

    @AfterEach
    void close() {
        log.close();
        vertx.close().await();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/download", "/forwarded"})
    void aDownloadOutlastsPausesOfAMinute(String path) throws IOException {
        try (InputStream in = download(path)) {
            for (int piece = 0; piece < PIECES; piece += PIECES / 4) {
                // The clock moves in steps, so that the sockets fill early in the pause.
                for (int second = 0; second < 60; second++) {
                    pass(Duration.ofSeconds(1));
                }
                in.skipNBytes((long) PIECES / 4 * PIECE);
            }
            assertThat(in.read()).isEqualTo(-1);
        }
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void aDownloadThatStallsIsCutAndLogged() throws IOException {
        try (InputStream in = download("/download")) {
            await().atMost(PATIENCE).until(() -> {
                pass(Download.STALL_LIMIT);
                return cancelled.get() == 1;
            });
            assertThatIOException().isThrownBy(() -> in.transferTo(OutputStream.nullOutputStream()));
        }
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("WARNING", "/download by 127.0.0.1", "the client read too little in 120 s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/download", "/forwarded"})
    void aDownloadWhoseSourceFailsIsCutAndLogged(String path) throws IOException {
        unreadablePiece = PIECES / 2;

        try (InputStream in = download(path)) {
            assertThatIOException().isThrownBy(() -> in.transferTo(OutputStream.nullOutputStream()));
        }
        assertThat(log.lines()).first().asString().contains("WARNING", "its source failed: a bad sector");
    }

    @Test
    void aClientThatLeavesEndsTheDownloadBehindTheForwardedOne() throws IOException {
        try (Socket client = send("GET /forwarded HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            client.getInputStream().skipNBytes(PIECE);
        }

        await().atMost(PATIENCE).until(() -> cancelled.get() == 1);
        assertThat(log.lines()).hasSize(2).allMatch(line -> line.startsWith("INFO"));
    }

    @Test
    void anUploadGoesOnForAsLongAsItsPartsArrive() throws IOException {
        try (Socket client = send("POST /upload HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\na")) {
            for (int sent = 1; sent < 5; sent++) {
                int expected = sent;
                await().atMost(PATIENCE).until(() -> uploaded.get() == expected);
                pass(Duration.ofMinutes(10));
                client.getOutputStream().write('a');
            }
            assertThat(status(client)).isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void aRestoreThatHangsAfterItsUploadIsAnswered() throws IOException {
        restored = Promise.<Reply>promise().future();

        try (Socket client = send("POST /upload HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\na")) {
            await().atMost(PATIENCE).until(() -> uploaded.get() == 1);
            pass(Duration.ZERO);
            pass(Duration.ofMinutes(20));
            assertThat(status(client)).isEqualTo("HTTP/1.1 504");
        }
    }

    private void pass(Duration time) {
        Promise<Void> looked = Promise.promise();
        loop.runOnContext(_ -> {
            now.updateAndGet(time::plus);
            guard.look();
            dispatcher.look();
            looked.complete();
        });
        looked.future().await();
    }

    private InputStream download(String path) throws IOException {
        var request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        request.setReadTimeout((int) PATIENCE.toMillis());
        return request.getInputStream();
    }

    private Socket send(String request) throws IOException {
        Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String status(Socket client) throws IOException {
        return new String(client.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
    }

    private Future<Reply> forward() {
        return peers.download(new Address("127.0.0.1", port), PeerTransport.Ask.get("/download"), PATIENCE)
                .map(answer -> new Reply.Growing("application/octet-stream", Map.of(), StreamedBody.of(answer)));
    }

    private Future<Reply> receive(Request request) {
        return vertx.executeBlocking(() -> {
                    while (((UploadStream) request.body()).read(new byte[1], 0, 1) > 0) {
                        uploaded.incrementAndGet();
                    }
                    return null;
                })
                .compose(whole -> restored);
    }

    private final class Pieces implements StreamedBody {
        private int sent;

        @Override
        public Future<Buffer> next() {
            return sent == unreadablePiece
                    ? Future.failedFuture("a bad sector")
                    : Future.succeededFuture(Buffer.buffer(new byte[sent++ < PIECES ? PIECE : 0]));
        }

        @Override
        public void cancel() {
            cancelled.incrementAndGet();
        }
    }

    @Override
    public Optional<LimitedToken> identify(MultiMap headers) {
        return Optional.empty();
    }

    @Override
    public Route restrict(Route route, LimitedToken token) {
        return route;
    }

    @Override
    public Optional<ApiException> refusal(LimitedToken token) {
        return Optional.empty();
    }
}
