package io.ringrift.agent.api;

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
import java.time.Duration;
import java.util.function.Supplier;

/** Ends the process as SIGTERM would. Kubelets before 1.32 start a sidecar's new image only after the old one exits. */
final class RestartRoute {
    private static final System.Logger LOG = System.getLogger(RestartRoute.class.getName());
    private static final String MIN_UPTIME = "min_uptime_seconds";
    /** Lets the answer reach the socket. */
    private static final long DELAY_MILLIS = 50;

    private RestartRoute() {}

    static Route of(Supplier<Duration> uptime) {
        Body body = new Body.Json(Shape.of(Shape.required(MIN_UPTIME, Check.whole(0, Long.MAX_VALUE))), true);
        return new Route(
                "POST", "/restart", Route.Access.CHANGE, body, Query.NONE, request -> restart(uptime.get(), request));
    }

    /** The request names an uptime, so that a repetition does not end the next process too. */
    private static Future<Reply> restart(Duration uptime, Request request) {
        long minimum = ((JsonObject) request.body()).getLong(MIN_UPTIME);
        if (uptime.toSeconds() < minimum) {
            throw new ApiException(
                    ErrorCode.WRONG_STATE,
                    MIN_UPTIME + " is " + minimum + ", but the agent started " + uptime.toSeconds()
                            + " s ago, so it keeps running. Send 0 to restart it anyway.");
        }
        LOG.log(System.Logger.Level.INFO, "[Agent] Exiting for a restart that {0} requested", request.remoteHost());
        // The shutdown hook needs the event loop, so another thread must wait for it.
        Vertx.currentContext()
                .owner()
                .setTimer(
                        DELAY_MILLIS,
                        due -> Thread.ofPlatform()
                                .name("restart")
                                .start(() -> Runtime.getRuntime().exit(0)));
        return Future.succeededFuture(Reply.json(202, JsonObject.of()));
    }
}
