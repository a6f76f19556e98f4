package io.ringrift.agent.api;

import io.ringrift.agent.api.tokens.TokenAccess;
import io.ringrift.agent.api.tokens.WorkerReports;
import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Dispatcher;
import io.ringrift.agent.http.Responder;
import io.ringrift.agent.http.RouteTable;
import io.ringrift.agent.http.connections.ConnectionGuard;
import io.ringrift.agent.http.connections.HandshakeGate;
import io.ringrift.agent.http.connections.HttpListeners;
import io.ringrift.agent.http.connections.Listener;
import io.ringrift.agent.http.connections.RateLimit;
import io.ringrift.agent.http.connections.RateLimit.Rate;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.telemetry.RateLimitedLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The port for machines outside the cluster. It shares no limit with the members' port, so strangers cannot crowd the
 * members out. It opens and closes with the configuration. On the REST server's event loop only.
 */
final class OutsidePort {
    private final RateLimit handshakes = new RateLimit(new Rate(10, 50), new Rate(20, 100));
    private final RateLimit failedLogins = new RateLimit(new Rate(1, 20), new Rate(20, 100));
    private final RateLimit requests = new RateLimit(new Rate(200, 400), new Rate(500, 1_000));

    private final Supplier<Duration> clock;
    private final TokenAccess tokens;
    private final ConnectionGuard guard;
    private final Responder responder;
    private final Dispatcher dispatcher;
    private final Router router;
    private final HttpListeners listeners;
    private final RateLimitedLog limited;
    private Optional<Integer> port = Optional.empty();
    private Future<?> change = Future.succeededFuture();

    /** @param access is never asked, because {@link TokenAccess} leaves no request on this port to it */
    OutsidePort(
            Vertx vertx,
            RestServer.Dependencies dependencies,
            RouteTable routes,
            AccessRules access,
            System.Logger log) {
        clock = dependencies.clock();
        tokens = new TokenAccess(
                dependencies.view(), dependencies.state(), new WorkerReports(dependencies.state(), clock), true);
        guard = new ConnectionGuard(clock, () -> ServerVerticle.connections() / 2);
        responder = new Responder(dependencies.metrics(), guard, clock);
        dispatcher = new Dispatcher(access, tokens, responder, guard, clock, log);
        router = routes.router(vertx, dispatcher);
        limited = new RateLimitedLog(log, clock, 5);
        listeners = new HttpListeners(vertx, dependencies.tls(), this::handle, log)
                .behind(new HandshakeGate(address -> handshakes.admits(address, clock.get())));
    }

    /** To be called about once a second. A port that is taken is tried again. */
    void tick(AgentConfig config) {
        guard.look();
        dispatcher.look();
        Optional<Integer> wanted = config.security().outsidePort();
        if (change.isComplete() && !wanted.equals(port)) {
            port = Optional.empty();
            change = listeners
                    .close()
                    .transform(
                            closed -> wanted.map(number -> open(config, number)).orElseGet(Future::succeededFuture));
        }
    }

    void drain() {
        responder.drain();
    }

    Future<Void> close() {
        return change.transform(changed -> listeners.close());
    }

    private Future<Integer> open(AgentConfig config, int number) {
        return listeners
                .open(List.of(new Listener(config.network().listenHost(), true)), number)
                .onSuccess(opened -> port = Optional.of(number))
                .onFailure(failure -> limited.log(
                        Level.ERROR,
                        "bind",
                        () -> "[HTTP] RINGRIFT_OUTSIDE_BIND_PORT=" + number + " cannot be opened (" + failure.getCause()
                                + "). Choose a free port (spec.outside.port)."));
    }

    private void handle(HttpServer server) {
        server.requestHandler(this::accept)
                .connectionHandler(guard::opened)
                .invalidRequestHandler(request -> dispatcher.refuse(request, RouteTable.malformed(request)))
                .exceptionHandler(broken ->
                        limited.log(Level.DEBUG, "connection", () -> "[HTTP] An outside connection broke: " + broken));
    }

    /** The token comes first, so that a stranger learns nothing of the routes. */
    private void accept(HttpServerRequest request) {
        LimitedToken token;
        try {
            token = tokens.identify(request.headers()).orElseThrow();
        } catch (ApiException unauthorized) {
            refuseLogin(request, unauthorized);
            return;
        }
        if (requests.admits(token.name(), clock.get())) {
            dispatcher.accept(request, router);
        } else {
            refuseRate(request, "requests with the token " + token.name() + ", or with all tokens together");
        }
    }

    /** A valid token is never locked out, because many machines may share an address behind NAT. */
    private void refuseLogin(HttpServerRequest request, ApiException unauthorized) {
        if (failedLogins.admits(request.connection().remoteAddress().hostAddress(), clock.get())) {
            dispatcher.refuse(request, unauthorized);
            return;
        }
        // The next try then needs a handshake, and those are limited too.
        request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        request.response().bodyEndHandler(sent -> guard.cut(request.connection()));
        refuseRate(request, "requests without a valid token");
    }

    private void refuseRate(HttpServerRequest request, String what) {
        request.response().putHeader("Retry-After", "1");
        dispatcher.refuse(
                request,
                new ApiException(
                        ErrorCode.TOO_MANY_REQUESTS,
                        "There were too many " + what + ". Nothing was applied; try again in a second."));
    }
}
