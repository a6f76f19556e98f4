package io.ringrift.agent.api;

import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.presence.Followers;
import io.ringrift.agent.presence.PeerView;
import io.ringrift.agent.presence.io.PeerService;
import io.ringrift.agent.time.Durations;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** The routes by which a program makes its pod a peer, and follows the list of peers. Anybody may read it. */
record PeerRoutes(Supplier<AgentView> view, PeerService service) {
    /** A request is held for 1 s, and its agent may pause for 2 s. */
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(4);

    List<Route> table() {
        Shape follower = Shape.of(
                required("follower", Check.text(64)),
                optional("version", Check.text(64)),
                optional("until_disconnect", Check.flag()));
        return List.of(
                Route.read("/peers", request -> Reply.ok(current())),
                new Route(
                        "POST",
                        "/peers",
                        Route.Access.CHANGE,
                        new Body.Json(follower, true),
                        Query.OF_CALLER,
                        this::follow),
                new Route("DELETE", "/peers/{follower}", Route.Access.CHANGE, Body.NONE, Query.OF_CALLER, this::leave));
    }

    private JsonObject current() {
        String self = view.get().nodeId();
        return JsonObject.of("node_id", self, "peers", list(service.current(self)));
    }

    private Future<Reply> follow(Request request) {
        requireOwnPod(request);
        AgentConfig config = view.get().config();
        if (config.pool().isPresent()) {
            throw new ApiException(
                    ErrorCode.WRONG_STATE,
                    config.nodeId() + " belongs to the pool " + config.pool().get()
                            + ", and only members outside of pools can be peers. GET /members lists all members.");
        }
        JsonObject body = (JsonObject) request.body();
        return service.follow(
                        body.getString("follower"),
                        body.getString("version"),
                        request.disconnected().get(),
                        Boolean.TRUE.equals(body.getBoolean("until_disconnect")))
                .orElseThrow(
                        () -> new ApiException(
                                ErrorCode.TOO_MANY_REQUESTS,
                                "This agent already has " + Followers.LIMIT
                                        + " followers of its peers, which is the limit. Follow them once in each process, and send the same follower with each request."))
                .map(answer -> Reply.ok(document(answer, config)));
    }

    private Future<Reply> leave(Request request) {
        requireOwnPod(request);
        service.leave(request.path().get("follower"));
        return Future.succeededFuture(Reply.ok(new JsonObject()));
    }

    private static void requireOwnPod(Request request) {
        if (!AccessRules.isOwnPod(request.remoteHost())) {
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "This request came from " + request.remoteHost()
                            + ", but only a program in the agent's own pod can follow its peers. Ask your own pod's agent at 127.0.0.1, or read GET /peers.");
        }
    }

    private static JsonArray list(List<PeerView.Peer> peers) {
        JsonArray list = new JsonArray();
        peers.forEach(peer -> list.add(JsonObject.of("node_id", peer.nodeId(), "host", peer.host())));
        return list;
    }

    private static JsonObject document(PeerService.Answer answer, AgentConfig config) {
        // The others drop a silent agent about one ping after its suspicion timeout.
        Duration timeout = Durations.max(
                SHORTEST_TIMEOUT,
                config.swim().suspicionTimeout().plus(config.swim().pingInterval()));
        return JsonObject.of(
                "node_id",
                config.nodeId(),
                "version",
                answer.version(),
                "peers",
                list(answer.peers()),
                "timeout_seconds",
                timeout.toMillis() / 1e3);
    }
}
