package io.ringrift.agent.relay.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The probes of a large cluster, against a server that answers when the test says so. */
class HealthChecksTest {
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final HealthChecks checks =
            new HealthChecks(new PeerTransport(vertx, Optional.empty(), Optional::empty), () -> true);
    private final AtomicInteger connections = new AtomicInteger();
    private final List<HttpServerRequest> requests = new CopyOnWriteArrayList<>();
    private final Address peer = Address.of("127.0.0.1:"
            + vertx.createHttpServer()
                    .connectionHandler(opened -> connections.incrementAndGet())
                    .requestHandler(requests::add)
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort());

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aSlowPeerGetsOneConnectionHoweverManyProbesTimeOut() {
        for (int i = 0; i < 5; i++) {
            assertThat(probe(SHORT).await()).isFalse();
        }
        Future<Boolean> last = probe(LONG);
        request(0).response().end();

        assertThat(last.await()).isTrue();
        assertThat(connections).hasValue(1);
    }

    @Test
    void anAnswerIsNotUsedForALaterProbe() {
        Future<Boolean> first = probe(LONG);
        request(0).response().end();
        assertThat(first.await()).isTrue();

        assertThat(probe(SHORT).await()).isFalse();
    }

    @Test
    void aProbeDoesNotFailWithTheEarlierRequestThatItShares() {
        Future<Boolean> first = probe(LONG);
        Future<Boolean> second = probe(LONG);
        request(0).connection().close();
        request(1).response().end();

        assertThat(first.await()).isFalse();
        assertThat(second.await()).isTrue();
    }

    /** Returns once the probe has begun. */
    private Future<Boolean> probe(Duration timeout) {
        Promise<Future<Boolean>> begun = Promise.promise();
        loop.runOnContext(
                here -> begun.complete(checks.check(peer, timeout).map(true).otherwise(false)));
        return begun.future().await();
    }

    private HttpServerRequest request(int index) {
        await().until(() -> requests.size() > index);
        return requests.get(index);
    }
}
