package io.ringrift.agent.api.state;

import static io.ringrift.agent.api.state.RouteBuilder.ID;
import static io.ringrift.agent.http.validation.Check.flag;
import static io.ringrift.agent.http.validation.Check.object;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.whole;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.http.OffLoopExecutor;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.RawJson;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.SweepLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The routes that submit a sweep and read its record. */
final class SweepRecordRoutes {
    /** Every JSON parser reads it exactly. */
    private static final long MAX_NUMBER = 1_000_000_000_000_000L;

    private static final Set<String> FIELDS_OF_ONE_ITEM = Set.of("work_id", "config");
    private static final Body.Json ITEMS = new Body.Json(
            Shape.of(required("number", whole(0, MAX_NUMBER)), optional("config", object()))
                    .orMany(),
            true);

    /** It stays as it was sent, so that each config keeps its bytes. */
    private static final Check LIST = new Check(
            "a list of up to 1000 objects with a number and a config",
            value -> value instanceof RawJson json && (json.isNull() || json.utf8()[0] == '['),
            true);

    private final RouteBuilder routes;

    SweepRecordRoutes(RouteBuilder routes) {
        this.routes = routes;
    }

    List<Route> table() {
        return List.of(
                RouteBuilder.change("/work-sweeps/{name}", submission(), Map.of(), this::submit),
                routes.changeMaybe(
                        "/work-sweeps/{name}/heartbeat",
                        Shape.of(),
                        request -> new SweepCommands.Heartbeat(name(request), Scope.ALL)),
                routes.read(
                        "/work-sweeps/{name}", Map.of(), request -> new SweepCommands.Get(name(request), Scope.ALL)),
                routes.read(
                        "/work-sweeps",
                        RouteBuilder.page(Map.of("prefix", SweepRoutes.PREFIX)),
                        request -> new SweepCommands.Search(
                                StateCommands.query(request, "prefix").orElse(""),
                                Scope.ALL,
                                StateCommands.limit(request))));
    }

    private static Shape submission() {
        Stream<Shape.Field> shared =
                WorkRoutes.workItem().fields().stream().filter(field -> !FIELDS_OF_ONE_ITEM.contains(field.name()));
        Stream<Shape.Field> own = Stream.of(
                optional("items", LIST),
                optional("size", whole(0, MAX_NUMBER)),
                optional("digest", text(ID)),
                optional("reading", flag()),
                optional("skip_forgotten", flag()),
                optional("dry_run", flag()));
        return Shape.of(Stream.concat(shared, own).toArray(Shape.Field[]::new));
    }

    private Future<Reply> submit(Request request) {
        JsonObject body = StateCommands.body(request);
        byte[] items = StateCommands.raw(body, "items", new byte[0]);
        return OffLoopExecutor.given(items.length, () -> items(request, items))
                .compose(parsed -> routes.ask(
                        request,
                        new SweepCommands.Submit(
                                name(request),
                                StateCommands.newWork(body, true),
                                parsed,
                                body.getLong("size") == null
                                        ? OptionalLong.empty()
                                        : OptionalLong.of(body.getLong("size")),
                                Objects.requireNonNullElse(body.getString("digest"), ""),
                                Boolean.TRUE.equals(body.getBoolean("reading")),
                                Boolean.TRUE.equals(body.getBoolean("skip_forgotten")),
                                Boolean.TRUE.equals(body.getBoolean("dry_run")),
                                SweepLimits.CURRENT)));
    }

    private static List<SweepCommands.Item> items(Request request, byte[] json) {
        boolean isEmpty = IntStream.range(1, json.length - 1).allMatch(at -> Character.isWhitespace(json[at]));
        if (isEmpty) {
            return List.of();
        }
        List<SweepCommands.Item> items = new ArrayList<>();
        for (Object element : (JsonArray) ITEMS.check(request.headers(), Buffer.buffer(json))) {
            JsonObject item = (JsonObject) element;
            String id = Sweep.idPrefix(name(request)) + item.getLong("number");
            if (id.length() > ID) {
                Problems.refuse(
                        "parameter",
                        Map.of("name", "must be shorter: the id " + id + " has more than " + ID + " characters"));
            }
            items.add(new SweepCommands.Item(item.getLong("number"), StateCommands.config(item)));
        }
        return items;
    }

    private static String name(Request request) {
        return request.path().get("name");
    }
}
