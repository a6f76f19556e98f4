package io.ringrift.agent.api;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.function.Supplier;

/** Ends the leader's process without a handover or a goodbye, for a failover drill. */
final class CrashRoute {
    private static final System.Logger LOG = System.getLogger(CrashRoute.class.getName());

    /** Not that of SIGKILL, which people would take for a lack of memory. */
    private static final int EXIT_STATUS = 75;

    /** Lets the answer reach the socket. */
    private static final long DELAY_MILLIS = 10;

    private CrashRoute() {}

    static Route of(Supplier<Future<AgentView>> view) {
        Body body = new Body.Json(Shape.of(Shape.required("epoch", Check.whole(0, Long.MAX_VALUE))), true);
        return new Route(
                "POST",
                "/crash",
                Route.Access.CHANGE,
                body,
                Query.NONE,
                request -> view.get().compose(now -> crash(now, request)));
    }

    /** The request names the epoch, so that a repetition crashes no second leader. */
    private static Future<Reply> crash(AgentView view, Request request) {
        long epoch = ((JsonObject) request.body()).getLong("epoch");
        if (!view.mayAct() || view.leadership().epoch() != epoch) {
            throw new ApiException(
                    ErrorCode.WRONG_STATE,
                    view.nodeId() + " does not lead under epoch " + epoch
                            + ", so it keeps running. GET /leader names the leader and its epoch.");
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "[Agent] Crashing for a failover drill that {0} requested",
                request.remoteHost());
        Vertx.currentContext()
                .owner()
                .setTimer(DELAY_MILLIS, due -> Runtime.getRuntime().halt(EXIT_STATUS));
        return Future.succeededFuture(Reply.json(202, JsonObject.of("epoch", epoch)));
    }
}
