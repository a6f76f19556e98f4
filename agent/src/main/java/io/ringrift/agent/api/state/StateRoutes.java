package io.ringrift.agent.api.state;

import static io.ringrift.agent.http.validation.Check.anything;
import static io.ringrift.agent.http.validation.Check.digits;
import static io.ringrift.agent.http.validation.Check.flag;
import static io.ringrift.agent.http.validation.Check.leftOut;
import static io.ringrift.agent.http.validation.Check.nodeId;
import static io.ringrift.agent.http.validation.Check.object;
import static io.ringrift.agent.http.validation.Check.oneOf;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.texts;
import static io.ringrift.agent.http.validation.Check.time;
import static io.ringrift.agent.http.validation.Check.whole;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.http.OffLoopExecutor;
import io.ringrift.agent.http.PathTemplate;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** The table of the routes on replicated state, with what each takes and which command it is. */
public final class StateRoutes {
    private static final int ID = 128;
    private static final int KEY = 512;
    private static final long DAY_SECONDS = 86_400;
    private static final int MAX_PROGRESS = 4_096;
    private static final int MAX_DEPENDENCIES = 100;
    private static final int MAX_WAIT_SECONDS = 30;
    private static final int HOUR_SECONDS = 3_600;
    private static final int MAX_REASON = 256;
    private static final int MAX_TYPE_LIMIT = 1_000_000;

    /** The highest time-out of work. */
    static final long LONGEST_WORK_SECONDS = 30 * DAY_SECONDS;

    /** A batch of requests, or a single one of the largest size with what belongs to it. */
    private static final int MAX_FORWARDED = 2 * Body.MAX_BYTES;

    private static final String EPOCH = "Ringrift-Epoch";
    private static final String ONCE = "Idempotency-Key";
    private static final Check CONSISTENCY = oneOf("linearizable", "stale");
    private static final Check LIMIT = digits(1, 1000);
    private static final Check CURSOR = new Check(
            "the cursor of an earlier answer",
            value -> value instanceof String cursor && KeyCursor.parse(cursor).isPresent(),
            false);
    private static final Check ATTEMPT = whole(1, Integer.MAX_VALUE);
    private static final Map<String, Check> FENCED = Map.of(EPOCH, digits(0, Long.MAX_VALUE));
    private static final Map<String, Check> FENCED_ONCE = Map.of(EPOCH, digits(0, Long.MAX_VALUE), ONCE, text(ID));

    private final StateApi state;
    private final NextWork next;

    /** Makes a command of a request. */
    private interface Parse extends Function<Request, Command> {}

    /** Answers a request whose variables were checked. */
    private interface Handler extends Function<Request, Future<Reply>> {}

    public StateRoutes(StateApi state) {
        this.state = state;
        this.next = new NextWork(state);
    }

    public List<Route> table() {
        return List.of(
                change(
                        "PUT",
                        "/kv/{key}",
                        Shape.of(required("value", anything()), optional("if_version", whole(0, Long.MAX_VALUE))),
                        StateCommands::putKey),
                read("/kv/{key}", Map.of(), StateCommands::getKey),
                delete("/kv/{key}", Map.of("if_version", digits(1, Long.MAX_VALUE)), StateCommands::deleteKey),
                read("/kv", page(Map.of("prefix", text(KEY), "after", text(KEY))), StateCommands::listKeys),
                read(
                        "/kv-changes",
                        page(Map.of(
                                "key", text(KEY),
                                "prefix", text(KEY),
                                "cursor", CURSOR,
                                "wait_seconds", digits(0, MAX_WAIT_SECONDS),
                                // Only the leader is sure to know the present cursor.
                                "consistency", oneOf("linearizable"))),
                        StateCommands::watchKeys),
                change("POST", "/work", workItem().orMany(), StateCommands::addWork),
                change(
                        "POST",
                        "/work/claim",
                        Shape.of(
                                required("node_id", nodeId()),
                                optional("work_types", texts(1, 100, ID)),
                                optional("max", whole(1, 1000)),
                                optional("wait_seconds", whole(0, MAX_WAIT_SECONDS))),
                        StateCommands::claimWork),
                change(
                        "POST",
                        "/work/{id}/start",
                        Shape.of(required("node_id", nodeId()), attempt()),
                        StateCommands::startWork),
                change(
                        "POST",
                        "/work/{id}/release",
                        new Body.Json(
                                Shape.of(
                                        required("node_id", nodeId()),
                                        required("attempt", ATTEMPT),
                                        optional("progress", anything(MAX_PROGRESS))),
                                true),
                        this::releaseWork),
                change(
                        "POST",
                        "/work/{id}/heartbeat",
                        Shape.of(
                                required("node_id", nodeId()), attempt(), optional("progress", anything(MAX_PROGRESS))),
                        StateCommands::heartbeat),
                change(
                        "POST",
                        "/work/{id}/complete",
                        new Body.Json(
                                Shape.of(
                                        required("node_id", nodeId()),
                                        attempt(),
                                        optional("result", anything()),
                                        optional("next_types", texts(1, 100, ID))),
                                true),
                        this::completeWork),
                change(
                        "POST",
                        "/work/{id}/fail",
                        Shape.of(
                                required("node_id", nodeId()),
                                attempt(),
                                optional("error", anything()),
                                optional("retry", flag()),
                                optional("retry_seconds", whole(0, HOUR_SECONDS))),
                        StateCommands::failWork),
                changeMaybe("/work/{id}/cancel", Shape.of(), StateCommands::cancelWork),
                changeMaybe("/work/{id}/retry", Shape.of(), StateCommands::retryWork),
                read("/work/stats", Map.of("by", oneOf("type")), StateCommands::countWork),
                readWork("/work/{id}", Map.of("wait_seconds", digits(0, MAX_WAIT_SECONDS)), StateCommands::getWork),
                delete("/work/{id}", Map.of(), StateCommands::deleteWork),
                readWork(
                        "/work",
                        page(Map.of(
                                "status", oneOf("pending", "claimed", "running", "completed", "failed", "cancelled"),
                                "type", text(ID),
                                "node", nodeId(),
                                "after", text(ID))),
                        StateCommands::listWork),
                change(
                        "PUT",
                        "/work-types/{type}/limit",
                        Shape.of(required("limit", whole(0, MAX_TYPE_LIMIT))),
                        StateCommands::limitType),
                delete("/work-types/{type}/limit", Map.of(), StateCommands::unlimitType),
                changeMaybe("/work-types/{type}/pause", Shape.of(), StateCommands::pauseType),
                delete("/work-types/{type}/pause", Map.of(), StateCommands::resumeType),
                read("/members/work", Map.of(), request -> new Command.ListNodes()),
                read("/members/{id}/cordon", Map.of(), StateCommands::getNode),
                changeMaybe("/members/{id}/cordon", cordon(), StateCommands::cordon),
                delete("/members/{id}/cordon", Map.of("owner", text(ID)), StateCommands::uncordon),
                change("PUT", "/jobs/{id}", job(), StateCommands::assignJob),
                changeMaybe("/jobs/{id}/start", Shape.of(optional("node_id", nodeId())), StateCommands::startJob),
                changeMaybe(
                        "/jobs/{id}/complete",
                        Shape.of(
                                optional("node_id", nodeId()),
                                optional("success", flag()),
                                optional("result", anything()),
                                optional("error", anything())),
                        StateCommands::endJob),
                delete("/jobs/{id}", Map.of(), StateCommands::deleteJob),
                read("/jobs", page(Map.of("node", nodeId(), "after", text(ID))), StateCommands::listJobs),
                change(
                        "POST",
                        "/locks/{name}/acquire",
                        Shape.of(
                                required("owner", text(ID)),
                                optional("holder", text(ID)),
                                optional("ttl_seconds", whole(1, DAY_SECONDS)),
                                optional("wait_seconds", whole(0, MAX_WAIT_SECONDS))),
                        StateCommands::acquireLock),
                change("POST", "/locks/{name}/renew", ownedLock(), StateCommands::renewLock),
                change("POST", "/locks/{name}/release", ownedLock(), StateCommands::releaseLock),
                read("/locks/{name}", Map.of(), StateCommands::getLock),
                new Route(
                        "POST",
                        "/cluster/state",
                        Route.Access.PEER,
                        new Body.Bytes(MAX_FORWARDED),
                        Query.ANY,
                        request -> bytes(state.forwarded(bytes(request), newestEntry(request, EntryKinds.FIRST)))),
                new Route(
                        "POST",
                        "/cluster/waits",
                        Route.Access.PEER,
                        new Body.Bytes(MAX_FORWARDED),
                        Query.ANY,
                        request -> bytes(state.awaited(
                                bytes(request), request.client().get(), newestEntry(request, EntryKinds.LEASES)))));
    }

    private static Shape workItem() {
        return Shape.of(
                optional("work_id", text(ID)),
                required("work_type", text(ID)),
                optional("config", object()),
                optional("priority", whole(0, 1000)),
                optional("max_attempts", whole(1, 100)),
                optional("timeout_seconds", whole(1, LONGEST_WORK_SECONDS)),
                optional("heartbeat_seconds", whole(1, DAY_SECONDS)),
                optional("not_before", time()),
                optional("retry_seconds", whole(0, HOUR_SECONDS)),
                optional("depends_on", texts(0, MAX_DEPENDENCIES, ID)));
    }

    private static Shape cordon() {
        return Shape.of(
                optional("owner", text(ID)),
                optional("reason", text(MAX_REASON)),
                optional("ttl_seconds", whole(1, LONGEST_WORK_SECONDS)),
                optional("if_idle", flag()));
    }

    private static Shape.Field attempt() {
        return optional("attempt", ATTEMPT);
    }

    /** Earlier versions do not say it; they read {@code otherwise}. */
    private static int newestEntry(Request request, int otherwise) {
        String reads = request.query().get("reads");
        return digits(1, Integer.MAX_VALUE).holds().test(reads) ? Integer.parseInt(reads) : otherwise;
    }

    /** What else is given belongs to the job, under names that mean nothing here. */
    private static Shape job() {
        return Shape.of(
                        required("node_id", nodeId()),
                        optional("job_id", leftOut()),
                        optional("status", leftOut()),
                        optional("orphaned", leftOut()),
                        optional("assigned_at", leftOut()),
                        optional("changed_at", leftOut()),
                        optional("result", leftOut()),
                        optional("error", leftOut()))
                .withMore();
    }

    private static Shape ownedLock() {
        return Shape.of(required("owner", text(ID)), required("token", whole(0, Long.MAX_VALUE)));
    }

    private static Map<String, Check> page(Map<String, Check> parameters) {
        Map<String, Check> all = new HashMap<>(parameters);
        all.put("limit", LIMIT);
        return all;
    }

    private Route read(String path, Map<String, Check> parameters, Parse parse) {
        return readRoute(path, parameters, asks(parse));
    }

    private Route readWork(String path, Map<String, Check> parameters, Parse parse) {
        return readRoute(
                path,
                parameters,
                request -> WorkReads.answer(
                        parse.apply(request),
                        read -> send(request, read, patience(request)),
                        read -> send(request, read, Duration.ZERO)));
    }

    private static Route readRoute(String path, Map<String, Check> parameters, Handler handler) {
        Map<String, Check> known = new HashMap<>(parameters);
        known.putIfAbsent("consistency", CONSISTENCY);
        return route("GET", path, Route.Access.STATE, Body.NONE, new Query(known, FENCED, true), handler);
    }

    private Route delete(String path, Map<String, Check> parameters, Parse parse) {
        return route(
                "DELETE", path, Route.Access.CHANGE, Body.NONE, new Query(parameters, FENCED_ONCE, true), asks(parse));
    }

    private Route change(String method, String path, Shape body, Parse parse) {
        return change(method, path, new Body.Json(body, true), asks(parse));
    }

    /** A POST whose body may be left out. */
    private Route changeMaybe(String path, Shape body, Parse parse) {
        return change("POST", path, new Body.Json(body, false), asks(parse));
    }

    private static Route change(String method, String path, Body body, Handler handler) {
        return route(method, path, Route.Access.CHANGE, body, new Query(Map.of(), FENCED_ONCE, true), handler);
    }

    private Handler asks(Parse parse) {
        return request -> ask(request, parse.apply(request));
    }

    private static Route route(
            String method, String path, Route.Access access, Body body, Query query, Handler handler) {
        Map<String, Check> variables = new HashMap<>();
        PathTemplate.variables(path)
                .forEach(name -> variables.put(
                        name, path.startsWith("/members/") ? nodeId() : text(name.equals("key") ? KEY : ID)));
        return new Route(method, path, access, body, query, request -> {
            checkVariables(variables, request);
            return handler.apply(request);
        });
    }

    private static void checkVariables(Map<String, Check> variables, Request request) {
        Map<String, Object> problems = new HashMap<>();
        variables.forEach((name, check) -> {
            if (!check.holds().test(request.path().get(name))) {
                problems.put(name, "must be " + check.allowed());
            }
        });
        Problems.refuse("parameter", problems);
    }

    private Future<Reply> completeWork(Request request) {
        if (!StateCommands.wantsNext(request)) {
            return ask(request, StateCommands.completeWork(request));
        }
        if (request.headers().contains(ONCE)) {
            Problems.refuse(
                    "header",
                    Map.of(ONCE, "must be left out where next_types is given: attempt makes a retry harmless"));
        }
        return next.complete(request, epoch(request));
    }

    /** Work that was not started goes back by the older command, which older voters know too. */
    private Future<Reply> releaseWork(Request request) {
        if (StateCommands.progress(request).isPresent()) {
            return ask(request, StateCommands.interruptWork(request));
        }
        // The client's key belongs to the first command. No header has a tab at its end, so this key is nobody else's.
        StateRequest interrupt = new StateRequest(
                Optional.ofNullable(request.headers().get(ONCE))
                        .map(key -> new StateRequest.Once.Key(key + "\t", false)),
                epoch(request),
                StateCommands.interruptWork(request));
        return reply(send(request, StateCommands.releaseWork(request), Duration.ZERO)
                .compose(answer -> isRunning(answer) ? state.ask(interrupt) : Future.succeededFuture(answer)));
    }

    private static boolean isRunning(byte[] answer) {
        return NextWork.isRefusedAs("running", StateDocuments.answer(answer));
    }

    private static OptionalLong epoch(Request request) {
        String epoch = request.headers().get(EPOCH);
        return epoch == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(epoch));
    }

    private Future<Reply> ask(Request request, Command command) {
        return reply(send(request, command, patience(request)));
    }

    private static Future<Reply> reply(Future<byte[]> answer) {
        return answer.compose(bytes -> OffLoopExecutor.given(bytes.length, () -> StateDocuments.reply(bytes)));
    }

    private Future<byte[]> send(Request request, Command command, Duration patience) {
        String key = request.headers().get(ONCE);
        StateRequest asked = new StateRequest(
                Optional.ofNullable(key).map(name -> new StateRequest.Once.Key(name, !patience.isZero())),
                epoch(request),
                command);
        return "stale".equals(request.query().get("consistency"))
                ? state.askStale(asked)
                : ask(asked, patience, request);
    }

    private Future<byte[]> ask(StateRequest asked, Duration patience, Request request) {
        // A claim is for somebody who is there to do the work.
        return patience.isZero() && !(asked.command() instanceof Command.ClaimWork)
                ? state.ask(asked)
                : state.ask(asked, patience, request.client().get());
    }

    private static Duration patience(Request request) {
        String asked = request.query().get("wait_seconds");
        if (asked != null) {
            return Duration.ofSeconds(Long.parseLong(asked));
        }
        return request.body() instanceof JsonObject body && body.getValue("wait_seconds") instanceof Integer seconds
                ? Duration.ofSeconds(seconds)
                : Duration.ZERO;
    }

    private static byte[] bytes(Request request) {
        return ((Buffer) request.body()).getBytes();
    }

    private static Future<Reply> bytes(Future<byte[]> answer) {
        return answer.map(bytes -> new Reply.Document(200, "application/octet-stream", Buffer.buffer(bytes)));
    }
}
