package io.ringrift.agent.http;

import io.ringrift.agent.config.tokens.LimitedToken;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Optional;

/** A request under way. On the server's event loop only. */
final class Exchange {
    /** The template of requests that no route matched. */
    static final String UNMATCHED = "unmatched";

    private final HttpServerRequest request;
    private final String template;
    private final Duration began;
    private Optional<LimitedToken> token = Optional.empty();
    private Optional<Promise<Void>> gone = Optional.empty();

    /**
     * @param template the path template for metrics, never the path itself
     * @param began in time since the process started
     */
    Exchange(HttpServerRequest request, String template, Duration began) {
        this.request = request;
        this.template = template;
        this.began = began;
    }

    HttpServerRequest request() {
        return request;
    }

    String template() {
        return template;
    }

    Duration began() {
        return began;
    }

    Optional<LimitedToken> token() {
        return token;
    }

    void identified(LimitedToken as) {
        token = Optional.of(as);
    }

    HttpConnection connection() {
        return request.connection();
    }

    /** Ends when it is known that whoever asked does not get the handler's answer: he has gone, or was told something else. */
    Future<Void> client() {
        if (gone.isEmpty()) {
            gone = Optional.of(Promise.promise());
            request.response().closeHandler(closed -> missed());
        }
        return gone.get().future();
    }

    /** Whether anybody wants to know that. */
    boolean matters() {
        return gone.isPresent();
    }

    /** Nobody got the handler's answer. */
    void missed() {
        gone.ifPresent(Promise::tryComplete);
    }
}
