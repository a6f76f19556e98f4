package io.ringrift.agent.api.output;

import static io.ringrift.agent.http.validation.Check.digits;
import static io.ringrift.agent.http.validation.Check.flag;
import static io.ringrift.agent.http.validation.Check.nodeId;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.whole;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringrift.agent.http.OffLoopExecutor;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.output.Span;
import io.ringrift.agent.output.Transcript;
import io.ringrift.agent.output.io.OutputGateway;
import io.ringrift.agent.output.io.OutputWriter;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The routes of job output. They are protected like those of the replicated state. */
public final class OutputRoutes {
    private static final String PATH = "/work/{id}/output";
    private static final int MAX_TEXT_BYTES = 64 << 10;

    /** The largest whole number that every reader of JSON gets right. */
    private static final long MAX_OFFSET = (1L << 53) - 1;

    private static final Check ID = text(128);
    private static final Check TEXT = new Check(
            "a string of at most " + MAX_TEXT_BYTES + " bytes",
            value -> value instanceof String text && text.getBytes(UTF_8).length <= MAX_TEXT_BYTES,
            false);

    private final OutputGateway output;

    public OutputRoutes(OutputGateway output) {
        this.output = output;
    }

    public List<Route> table() {
        Shape message = Shape.of(
                required("node_id", nodeId()),
                required("attempt", whole(1, Integer.MAX_VALUE)),
                Shape.condition("submission", whole(0, MAX_OFFSET)),
                required("offset", whole(0, MAX_OFFSET)),
                required("text", TEXT),
                optional("last", flag()));
        Query position = new Query(
                Map.of("attempt", digits(1, Integer.MAX_VALUE), "offset", digits(0, MAX_OFFSET)), Map.of(), true);
        return List.of(
                new Route("POST", PATH, Route.Access.CHANGE, new Body.Json(message, true), Query.NONE, this::write),
                new Route("GET", PATH, Route.Access.STATE, Body.NONE, position, this::read),
                new Route(
                        "POST",
                        OutputGateway.PEER_PATH,
                        Route.Access.PEER,
                        new Body.Bytes(2 * MAX_TEXT_BYTES),
                        Query.ANY,
                        request -> output.forwarded(((Buffer) request.body()).getBytes())
                                .map(bytes ->
                                        new Reply.Document(200, "application/octet-stream", Buffer.buffer(bytes)))));
    }

    private Future<Reply> write(Request request) {
        JsonObject body = (JsonObject) request.body();
        Span span = new Span(body.getLong("offset"), body.getString("text").getBytes(UTF_8));
        boolean last = Boolean.TRUE.equals(body.getBoolean("last"));
        OutputWriter writer = new OutputWriter(
                id(request),
                Optional.ofNullable(body.getLong("submission")),
                body.getInteger("attempt"),
                body.getString("node_id"));
        return output.write(writer, span, last)
                .map(written -> Reply.ok(new JsonObject()
                        .put("enabled", output.settings().enabled())
                        .put("stored", output.settings().isStored())));
    }

    private Future<Reply> read(Request request) {
        String attempt = request.query().get("attempt");
        String from = request.query().get("offset");
        long offset = from == null ? 0 : Long.parseLong(from);
        boolean enabled = output.settings().isStored();
        return output.read(
                        id(request),
                        attempt == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(attempt)),
                        offset)
                .compose(found -> OffLoopExecutor.given(
                        found.stored().content().bytes(), () -> Reply.ok(document(found, offset, enabled))));
    }

    private static String id(Request request) {
        String id = request.path().get("id");
        if (!ID.holds().test(id)) {
            Problems.refuse("parameter", Map.of("id", "must be " + ID.allowed()));
        }
        return id;
    }

    private static JsonObject document(OutputGateway.Found found, long offset, boolean enabled) {
        WorkItem item = found.item();
        Transcript content = found.stored().content();
        boolean ended = found.attempt() == 0
                ? item.status().isFinished()
                : found.attempt() < item.attempt() || !item.status().isHeld();
        boolean printed = found.stored().attempts().contains(found.attempt());
        return new JsonObject()
                .put("work_id", item.id())
                .put("attempt", found.attempt())
                .put("attempts", new JsonArray(found.stored().attempts()))
                .put("status", item.status().name().toLowerCase(Locale.ROOT))
                .put("ended", ended)
                .put("enabled", enabled)
                .put("parts", parts(content, offset))
                .put("next_offset", Math.max(offset, content.end()))
                .put("cut_off", ended && printed && !content.closed())
                .put("unreachable", new JsonArray(found.unreachable()));
    }

    private static JsonArray parts(Transcript content, long offset) {
        JsonArray parts = new JsonArray();
        long position = offset;
        for (Span span : content.spans()) {
            if (span.offset() > position) {
                parts.add(new JsonObject().put("offset", position).put("missing", span.offset() - position));
            }
            parts.add(new JsonObject().put("offset", span.offset()).put("text", new String(span.bytes(), UTF_8)));
            position = span.end();
        }
        return parts;
    }
}
