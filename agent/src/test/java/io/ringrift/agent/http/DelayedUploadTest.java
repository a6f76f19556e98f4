package io.ringrift.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.UploadStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An upload whose limit is not known at once, because an earlier restore is still being applied. */
class DelayedUploadTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Vertx vertx = Vertx.vertx();
    private final CompletableFuture<Integer> received = new CompletableFuture<>();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aBodyThatArrivesDuringTheWaitIsReadWhole() throws IOException {
        try (var _ = send("abcde", (request, proceed) -> vertx.setTimer(50, over -> proceed.run()))) {
            assertThat(received).succeedsWithin(PATIENCE).isEqualTo(5);
        }
    }

    @Test
    void aClientThatLeavesDuringTheWaitEndsTheUpload() throws IOException {
        send(
                        "ab",
                        (request, proceed) ->
                                request.connection().closeHandler(closed -> vertx.runOnContext(next -> proceed.run())))
                .close();

        assertThat(received).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("body is incomplete");
    }

    /** Announces five bytes. {@code wait} runs its second argument when the limit is to become known. */
    private Socket send(String body, BiConsumer<HttpServerRequest, Runnable> wait) throws IOException {
        int port = vertx.createHttpServer()
                .requestHandler(request -> {
                    Promise<Body.Upload.Limit> limit = Promise.promise();
                    new BodyReader(() -> Duration.ZERO)
                            .upload(request, new Body.Upload(limit::future), () -> {}, DelayedUploadTest::length)
                            .onComplete(received::complete, received::completeExceptionally);
                    wait.accept(request, () -> limit.complete(new Body.Upload.Limit(10, length -> "")));
                })
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
        String request = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static Future<Integer> length(UploadStream body) {
        return Vertx.currentContext().executeBlocking(() -> {
            int length = 0;
            while (body.read(new byte[1], 0, 1) > 0) {
                length++;
            }
            return length;
        });
    }
}
