package io.ringrift.agent.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.LoopbackRange;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Name servers often go with the very node whose pods are then asked for by name. */
@Timeout(60)
class SilentNameServersTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final String NAME = "peer.invalid";

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final AtomicInteger questions = new AtomicInteger();
    private volatile CompletableFuture<Void> nameServersAnswer = new CompletableFuture<>();
    private volatile String nameLeadsTo = "127.0.0.1";

    private final PeerTransport transport = new PeerTransport(
            vertx, PeerTransport.Limits.MESSAGES, Optional.empty(), Optional::empty, new NameLookup(vertx, name -> {
                questions.incrementAndGet();
                nameServersAnswer.join();
                if (!name.equals(NAME)) {
                    throw new UnknownHostException(name);
                }
                return new InetAddress[] {InetAddress.ofLiteral(nameLeadsTo)};
            }));

    private final int port = listen("127.0.0.1", 0);

    @AfterEach
    void close() {
        nameServersAnswer.complete(null);
        vertx.close().await();
    }

    @Test
    void keepNoOtherPeerWaitingAndAreAskedOnce() {
        Future<JsonObject> first = post(NAME, LONG);
        Future<JsonObject> second = post(NAME, LONG);
        assertThat(post("127.0.0.1", LONG).await().getString("at")).isEqualTo("127.0.0.1");
        assertThat(first.isComplete()).isFalse();

        nameServersAnswer.complete(null);
        assertThat(first.await().getString("host")).isEqualTo(NAME + ":" + port);
        second.await();
        assertThat(questions).hasValue(1);
    }

    @Test
    void areNamedAsTheReason() {
        assertThatThrownBy(() -> post(NAME, Duration.ofMillis(100)).await())
                .isInstanceOf(PeerTransport.NotSent.class)
                .hasMessage("name servers did not answer in time");

        nameServersAnswer.complete(null);
        assertThatThrownBy(() -> post("nobody.invalid", LONG).await()).isInstanceOf(UnknownHostException.class);
    }

    @Test
    @ExtendWith(LoopbackRange.class)
    void cutOffNobodyWhoAnswersAndAMoveIsFollowedOnceTheyAreBack() {
        nameServersAnswer.complete(null);
        post(NAME, LONG).await();

        nameServersAnswer = new CompletableFuture<>();
        listen("127.0.0.2", port);
        nameLeadsTo = "127.0.0.2";
        await().atMost(LONG).until(() -> post(NAME, LONG).await() != null && questions.get() > 1);
        assertThat(post(NAME, LONG).await().getString("at")).isEqualTo("127.0.0.1");

        nameServersAnswer.complete(null);
        await().atMost(LONG)
                .until(() -> post(NAME, LONG).await().getString("at").equals("127.0.0.2"));
    }

    @Test
    void aNameMayLeadToIpv6() {
        nameServersAnswer.complete(null);
        listen("::1", port);
        nameLeadsTo = "::1";
        assertThat(post(NAME, LONG).await().getString("at")).isEqualTo("::1");
    }

    /** All from one event loop, as an agent's are. */
    private Future<JsonObject> post(String host, Duration timeout) {
        Promise<JsonObject> answer = Promise.promise();
        loop.runOnContext(run -> transport
                .post(new Address(host, port), new JsonObject(), timeout)
                .onComplete(answer));
        return answer.future();
    }

    private int listen(String address, int at) {
        return vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .end(JsonObject.of("at", address, "host", request.getHeader("Host"))
                                .toBuffer()))
                .listen(at, address)
                .await()
                .actualPort();
    }
}
