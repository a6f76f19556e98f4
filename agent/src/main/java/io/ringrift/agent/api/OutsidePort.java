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
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.telemetry.RateLimitedLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The port for machines outside the cluster. It shares no limit with the members' port, so strangers cannot crowd the
 * members out. It opens and closes with the configuration. On the REST server's event loop only.
 */
final class OutsidePort {
    private static final Set<String> HEALTH_PATHS = Set.of("/", "/health/live");
    private static final Set<HttpMethod> HEALTH_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD);

    private final OutsideLimits limits = new OutsideLimits();
    private final Supplier<Duration> clock;
    private final TokenAccess tokens;
    private final HandshakeGate handshakes;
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
        handshakes = new HandshakeGate(limits.handshakes, clock);
        listeners = new HttpListeners(vertx, dependencies.tls(), this::handle, log).behind(handshakes);
    }

    /** To be called about once a second. A port that is taken is tried again. */
    void tick(AgentConfig config) {
        handshakes.decide();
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
        if (isHealthCheck(request)) {
            answerHealthCheck(request);
            return;
        }
        LimitedToken token;
        try {
            token = tokens.identify(request.headers()).orElseThrow();
        } catch (ApiException unauthorized) {
            refuseLogin(request, unauthorized);
            return;
        }
        boolean admitted = limits.requests.admits(token.name(), clock.get());
        handshakes.requested(request.connection(), admitted);
        if (admitted) {
            dispatcher.accept(request, router);
        } else {
            refuseRate(request, "requests with the token " + token.name() + ", or with all tokens together");
        }
    }

    private static boolean isHealthCheck(HttpServerRequest request) {
        return HEALTH_METHODS.contains(request.method())
                && request.path() != null
                && HEALTH_PATHS.contains(request.path())
                && !request.headers().contains(HttpHeaders.AUTHORIZATION);
    }

    /** One over the limit passes too, because a refusal would take this agent out of the load balancer. */
    private void answerHealthCheck(HttpServerRequest request) {
        boolean admitted = limits.healthChecks.admits(address(request), clock.get());
        handshakes.requested(request.connection(), admitted);
        if (!admitted) {
            closeAfterAnswer(request);
        }
        dispatcher.answer(request, request.path(), Reply.ok(AgentRoutes.live()));
    }

    /** A valid token is never locked out, because many machines may share an address behind NAT. */
    private void refuseLogin(HttpServerRequest request, ApiException unauthorized) {
        handshakes.requested(request.connection(), false);
        if (limits.failedLogins.admits(address(request), clock.get())) {
            dispatcher.refuse(request, unauthorized);
            return;
        }
        closeAfterAnswer(request);
        refuseRate(request, "requests without a valid token");
    }

    /** The next request then needs a handshake, and those are limited too. */
    private void closeAfterAnswer(HttpServerRequest request) {
        request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        request.response().bodyEndHandler(sent -> guard.cut(request.connection()));
    }

    private static String address(HttpServerRequest request) {
        return request.connection().remoteAddress().hostAddress();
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
