package io.ringrift.agent.api.state;

import static io.ringrift.agent.api.state.RouteBuilder.DAY_SECONDS;
import static io.ringrift.agent.api.state.RouteBuilder.ID;
import static io.ringrift.agent.api.state.RouteBuilder.MAX_WAIT_SECONDS;
import static io.ringrift.agent.api.state.RouteBuilder.ONCE;
import static io.ringrift.agent.http.validation.Check.anything;
import static io.ringrift.agent.http.validation.Check.digits;
import static io.ringrift.agent.http.validation.Check.flag;
import static io.ringrift.agent.http.validation.Check.nodeId;
import static io.ringrift.agent.http.validation.Check.object;
import static io.ringrift.agent.http.validation.Check.oneOf;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.texts;
import static io.ringrift.agent.http.validation.Check.time;
import static io.ringrift.agent.http.validation.Check.whole;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes that submit, claim, report and read work items. */
final class WorkRoutes {
    /** The longest timeout, pause and hold. */
    static final long LONGEST_SECONDS = 30 * DAY_SECONDS;

    static final Check STATUS = oneOf("pending", "claimed", "running", "completed", "failed", "cancelled");
    static final Check REASON = text(1_024);

    private static final int MAX_PROGRESS = 4_096;
    private static final int MAX_DEPENDENCIES = 100;
    static final Shape.Field SUBMISSION = Shape.condition("submission", whole(0, (1L << 53) - 1));
    static final Check ATTEMPT = whole(1, Integer.MAX_VALUE);

    private final RouteBuilder routes;

    WorkRoutes(RouteBuilder routes) {
        this.routes = routes;
    }

    List<Route> table() {
        return List.of(
                RouteBuilder.change(
                        "/work",
                        workItem().orMany(),
                        Map.of("if_exists", oneOf("fail", "skip", "skip_kept")),
                        request -> routes.ask(request, WorkCommands.submit(request))),
                RouteBuilder.change(
                        "/work/claim",
                        Shape.of(
                                required("node_id", nodeId()),
                                optional("work_types", texts(1, 100, ID)),
                                optional("spare_types", texts(0, 100, ID)),
                                optional("resting_types", texts(0, 100, ID)),
                                optional("max", whole(1, 1000)),
                                optional("wait_seconds", whole(0, MAX_WAIT_SECONDS))),
                        Map.of(),
                        this::claimWork),
                routes.change(
                        "POST",
                        "/work/{id}/start",
                        Shape.of(required("node_id", nodeId()), attempt(), SUBMISSION),
                        StateCommands::startWork),
                RouteBuilder.change(
                        "POST",
                        "/work/{id}/release",
                        new Body.Json(
                                Shape.of(
                                        required("node_id", nodeId()),
                                        attempt(),
                                        SUBMISSION,
                                        optional("progress", anything(MAX_PROGRESS))),
                                true),
                        this::releaseWork),
                routes.change(
                        "POST",
                        "/work/{id}/heartbeat",
                        Shape.of(
                                required("node_id", nodeId()),
                                attempt(),
                                SUBMISSION,
                                optional("progress", anything(MAX_PROGRESS))),
                        StateCommands::heartbeat),
                RouteBuilder.change(
                        "POST",
                        "/work/{id}/complete",
                        new Body.Json(
                                Shape.of(
                                        required("node_id", nodeId()),
                                        attempt(),
                                        SUBMISSION,
                                        optional("result", anything()),
                                        optional("next_types", texts(1, 100, ID))),
                                true),
                        this::completeWork),
                new BulkComplete(routes).route(),
                routes.change(
                        "POST",
                        "/work/{id}/fail",
                        Shape.of(
                                required("node_id", nodeId()),
                                attempt(),
                                SUBMISSION,
                                optional("error", anything()),
                                optional("retry", flag()),
                                optional("retry_seconds", whole(0, LONGEST_SECONDS))),
                        StateCommands::failWork),
                routes.change(
                        "POST",
                        "/work/{id}/postpone",
                        Shape.of(
                                required("node_id", nodeId()),
                                attempt(),
                                SUBMISSION,
                                required("after_seconds", whole(0, LONGEST_SECONDS)),
                                optional("reason", REASON),
                                optional("progress", anything(MAX_PROGRESS))),
                        WorkCommands::postpone),
                routes.changeMaybe("/work/{id}/cancel", Shape.of(), StateCommands::cancelWork),
                routes.changeMaybe("/work/{id}/retry", Shape.of(), StateCommands::retryWork),
                RouteBuilder.readRoute(
                        "/work/stats",
                        Map.of("by", oneOf("type"), "prefix", SweepRoutes.PREFIX, "sweep", text(ID), "type", text(ID)),
                        this::countWork),
                routes.readWork(
                        "/work/{id}", Map.of("wait_seconds", digits(0, MAX_WAIT_SECONDS)), StateCommands::getWork),
                routes.delete("/work/{id}", Map.of(), StateCommands::deleteWork),
                routes.readWork(
                        "/work",
                        RouteBuilder.page(Map.of(
                                "status",
                                STATUS,
                                "prefix",
                                SweepRoutes.PREFIX,
                                "sweep",
                                text(ID),
                                "order",
                                oneOf("id", "newest"),
                                "brief",
                                SweepRoutes.FLAG,
                                "type",
                                text(ID),
                                "node",
                                nodeId(),
                                "after",
                                text(ID))),
                        WorkCommands::list));
    }

    static Shape workItem() {
        return Shape.of(
                optional("work_id", name("stats", "claim")),
                required("work_type", name()),
                optional("config", object()),
                optional("priority", whole(0, 1000)),
                optional("max_attempts", whole(1, 100)),
                optional("timeout_seconds", whole(1, LONGEST_SECONDS)),
                optional("heartbeat_seconds", whole(1, DAY_SECONDS)),
                optional("not_before", time()),
                optional("retry_seconds", whole(0, LONGEST_SECONDS)),
                optional("depends_on", texts(0, MAX_DEPENDENCIES, ID)),
                optional("hold_seconds", whole(0, LONGEST_SECONDS)));
    }

    /** A name that becomes a segment of a path. URLs have no way to say "." or "..", and other routes take the rest. */
    private static Check name(String... taken) {
        Check text = text(ID);
        List<String> refused =
                Stream.concat(Stream.of(".", ".."), Stream.of(taken)).toList();
        return new Check(
                text.allowed() + " other than \"" + String.join("\", \"", refused) + "\"",
                value -> text.holds().test(value) && !refused.contains(value),
                false);
    }

    private static Shape.Field attempt() {
        return required("attempt", ATTEMPT);
    }

    /** The note goes first, because the claim may wait. */
    private Future<Reply> claimWork(Request request) {
        Command claim = WorkCommands.claim(request);
        return WorkCommands.rest(request)
                .map(rest -> routes.stateFor(request)
                        .ask(StateRequest.of(rest))
                        .compose(noted -> routes.ask(request, claim)))
                .orElseGet(() -> routes.ask(request, claim));
    }

    private Future<Reply> countWork(Request request) {
        boolean byType = request.query().contains("by");
        return routes.send(request, WorkCommands.count(request), Duration.ZERO)
                .map(StateDocuments::answer)
                .compose(answer -> {
                    if (!(answer instanceof Answer.Types types)) {
                        return Future.succeededFuture(StateDocuments.reply(answer));
                    }
                    return byType
                            ? WorkReads.withWaiting(types, read -> routes.send(request, read, Duration.ZERO))
                            : Future.succeededFuture(StateDocuments.reply(new Answer.WorkCounts(types.totals())));
                });
    }

    private Future<Reply> completeWork(Request request) {
        if (!StateCommands.wantsNext(request)) {
            return routes.ask(request, StateCommands.completeWork(request));
        }
        return new NextWork(routes.stateFor(request)).complete(request, RouteBuilder.epoch(request));
    }

    /** Work that was not started goes back without an interruption. */
    private Future<Reply> releaseWork(Request request) {
        if (StateCommands.progress(request).isPresent()) {
            return routes.ask(request, StateCommands.interruptWork(request));
        }
        // The client's key belongs to the first command. No header has a tab at its end, so this key is nobody else's.
        StateRequest interrupt = new StateRequest(
                Optional.ofNullable(request.headers().get(ONCE))
                        .map(key -> new StateRequest.Once.Key(key + "\t", false)),
                RouteBuilder.epoch(request),
                StateCommands.interruptWork(request),
                StateCommands.submission(request.path().get("id"), StateCommands.body(request)));
        return RouteBuilder.reply(routes.send(request, StateCommands.releaseWork(request), Duration.ZERO)
                .compose(answer ->
                        isRunning(answer) ? routes.stateFor(request).ask(interrupt) : Future.succeededFuture(answer)));
    }

    private static boolean isRunning(byte[] answer) {
        return NextWork.isRefusedAs("running", StateDocuments.answer(answer));
    }
}
