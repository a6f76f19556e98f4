package io.ringrift.agent.http;

import io.ringrift.agent.http.connections.ConnectionGuard;
import io.ringrift.agent.http.connections.ConnectionTable.Phase;
import io.ringrift.agent.http.connections.LingeringClose;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.peers.Download;
import io.ringrift.agent.telemetry.Metrics;
import io.ringrift.agent.telemetry.OutOfMemoryExit;
import io.ringrift.agent.telemetry.RateLimitedLog;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Writes answers. On the server's event loop only. */
public final class Responder {
    /** What a connection that has room may take without being asked. */
    private static final int SMALL_BYTES = 8 << 10;

    private static final Set<String> COUNTED_METHODS = Set.of("GET", "HEAD", "POST", "PUT", "DELETE");

    // As bytes: a String is checked and encoded anew for every answer.
    private static final CharSequence JSON = HttpHeaders.createOptimized(Reply.JSON);
    private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
    private static final CharSequence TYPE_OPTIONS = HttpHeaders.createOptimized("X-Content-Type-Options");
    private static final CharSequence NO_SNIFF = HttpHeaders.createOptimized("nosniff");

    private final Metrics metrics;
    private final ConnectionGuard guard;
    private final Supplier<Duration> clock;
    private final TimeLimit stalls;
    private final RateLimitedLog cuts;
    private Predicate<String> endsConnection = path -> false;

    public Responder(Metrics metrics, ConnectionGuard guard, Supplier<Duration> clock) {
        this.metrics = metrics;
        this.guard = guard;
        this.clock = clock;
        this.stalls = new TimeLimit(Download.STALL_LIMIT, clock);
        this.cuts = new RateLimitedLog(System.getLogger(Responder.class.getName()), clock, 10);
    }

    /** Ends the downloads that have stalled. */
    void look() {
        stalls.look();
    }

    /** From now on every answer, except on these paths, is the last one on its connection, so that nobody sends another request into its end. */
    public void drain(String... except) {
        endsConnection = Predicate.not(Set.of(except)::contains);
    }

    void answer(Exchange exchange, Reply reply) {
        switch (reply) {
            case Reply.Document document -> document(exchange, document);
            case Reply.Growing growing -> growing(exchange, growing);
            case Reply.Stream stream -> stream(exchange, stream);
        }
    }

    void fail(Exchange exchange, ApiException error) {
        HttpServerResponse response = exchange.request().response();
        if (error.code() == ErrorCode.UNAUTHORIZED) {
            response.putHeader("WWW-Authenticate", "Bearer realm=\"ringrift\"");
        }
        answer(exchange, Reply.json(error.code().status(), error.body()));
    }

    void methodNotAllowed(Exchange exchange, Set<String> methods) {
        Set<String> allowed = new TreeSet<>(methods);
        if (allowed.contains("GET")) {
            allowed.add("HEAD");
        }
        String list = String.join(", ", allowed);
        exchange.request().response().putHeader(HttpHeaders.ALLOW, list);
        fail(
                exchange,
                new ApiException(
                        ErrorCode.METHOD_NOT_ALLOWED,
                        "This path takes " + list + ".",
                        new JsonObject().put("allow", list)));
    }

    private void document(Exchange exchange, Reply.Document document) {
        HttpServerRequest request = exchange.request();
        HttpServerResponse response = request.response();
        count(exchange, document.status());
        if (response.closed() || response.ended()) {
            exchange.missed();
            return;
        }
        Buffer content = document.content();
        response.setStatusCode(document.status())
                .putHeader(
                        HttpHeaders.CONTENT_TYPE,
                        document.contentType().equals(Reply.JSON) ? JSON : document.contentType())
                .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(content.length()))
                .putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE)
                .putHeader(TYPE_OPTIONS, NO_SNIFF);
        guard.phase(exchange.connection(), Phase.SENDING);
        // What comes next may be the body or another request; nobody can tell, so the connection ends.
        boolean bodyMayNeverCome = !request.isEnded() && request.headers().contains(HttpHeaders.EXPECT);
        boolean last = bodyMayNeverCome || endsConnection.test(exchange.template());
        if (last) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        if (last || request.headers().contains(HttpHeaders.CONNECTION, HttpHeaders.CLOSE, true)) {
            LingeringClose.of(exchange.connection());
        }
        (request.method().equals(HttpMethod.HEAD) ? response.end() : send(exchange, content))
                .onComplete((nothing, broken) -> {
                    if (broken == null) {
                        sent(exchange, last);
                    } else {
                        OutOfMemoryExit.ifCauseOf(broken);
                        exchange.missed();
                    }
                });
    }

    /** @param last the connection ends with this answer */
    private void sent(Exchange exchange, boolean last) {
        if (exchange.matters()) {
            guard.answered(exchange.connection(), exchange::missed);
        }
        if (last) {
            exchange.connection().close();
        } else if (exchange.request().isEnded()) {
            idle(exchange);
        } else {
            // Its body still arrives. In the phase SENDING that may take a few seconds more, not for ever.
            exchange.request().end().onSuccess(over -> idle(exchange));
        }
    }

    /** Unless the next request has begun. */
    private void idle(Exchange exchange) {
        if (guard.phase(exchange.connection()).orElse(null) == Phase.SENDING) {
            guard.phase(exchange.connection(), Phase.IDLE);
        }
    }

    /**
     * Ends an answer only when the connection has taken it, unless the connection has room for it anyway: until then Vert.x holds back the
     * requests behind it, so whoever asks without reading costs one answer's memory beside what a connection holds.
     */
    private Future<Void> send(Exchange exchange, Buffer content) {
        HttpServerResponse response = exchange.request().response();
        if (content.length() <= SMALL_BYTES && !response.writeQueueFull()) {
            return response.end(content);
        }
        guard.sending(exchange.connection(), content.length());
        return response.write(content)
                .andThen(taken -> guard.sent(exchange.connection()))
                .compose(taken -> response.end());
    }

    private void growing(Exchange exchange, Reply.Growing growing) {
        HttpServerResponse response = exchange.request().response();
        count(exchange, 200);
        growing.headers().forEach(response::putHeader);
        response.putHeader(HttpHeaders.CONTENT_TYPE, growing.contentType())
                .putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE)
                .putHeader(TYPE_OPTIONS, NO_SNIFF)
                .setChunked(true);
        if (exchange.request().method().equals(HttpMethod.HEAD)) {
            growing.pieces().cancel();
            guard.phase(exchange.connection(), Phase.IDLE);
            response.end();
            return;
        }
        new StreamedAnswer(exchange, growing.pieces(), guard, stalls, cuts).start();
    }

    private void stream(Exchange exchange, Reply.Stream stream) {
        HttpServerResponse response = exchange.request().response();
        count(exchange, 200);
        response.putHeader(HttpHeaders.CONTENT_TYPE, stream.contentType())
                .putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE)
                .putHeader("X-Accel-Buffering", "no");
        if (exchange.request().method().equals(HttpMethod.HEAD)) {
            guard.phase(exchange.connection(), Phase.IDLE);
            response.end();
            return;
        }
        guard.phase(exchange.connection(), Phase.STREAMING);
        stream.start().accept(exchange.request());
    }

    private void count(Exchange exchange, int status) {
        String method = exchange.request().method().name();
        metrics.requestServed(
                exchange.template(),
                COUNTED_METHODS.contains(method) ? method : "other",
                status,
                clock.get().minus(exchange.began()));
    }
}
