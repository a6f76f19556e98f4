package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.RawJson;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.StateRequest.Submission;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Makes commands of requests whose form was checked; what a request leaves out gets its default here. */
final class StateCommands {
    /** The results of a sweep are held for long enough that a laptop can be closed over a weekend. */
    private static final long DEFAULT_HOLD_MILLIS = Duration.ofDays(3).toMillis();

    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.US_ASCII);
    private static final int PAGE = 100;
    private static final int PRIORITY = 50;
    private static final int ATTEMPTS = 3;
    private static final long WORK_SECONDS = 3_600;
    private static final long LOCK_SECONDS = 300;
    private static final String CORDON_OWNER = "user";

    private StateCommands() {}

    // ---- key-value

    static Command putKey(Request request) {
        Long version = body(request).getLong("if_version");
        return new Command.PutKey(
                request.path().get("key"),
                raw(body(request), "value", NOTHING),
                version == null ? OptionalLong.empty() : OptionalLong.of(version));
    }

    static Command deleteKey(Request request) {
        return new Command.DeleteKey(
                request.path().get("key"),
                query(request, "if_version")
                        .map(version -> OptionalLong.of(Long.parseLong(version)))
                        .orElse(OptionalLong.empty()));
    }

    static Command getKey(Request request) {
        return new Command.GetKey(request.path().get("key"));
    }

    static Command listKeys(Request request) {
        return new Command.ListKeys(query(request, "prefix").orElse(""), query(request, "after"), limit(request));
    }

    static Command watchKeys(Request request) {
        Optional<String> key = query(request, "key");
        Optional<String> prefix = query(request, "prefix");
        if (key.isPresent() && prefix.isPresent()) {
            Problems.refuse("parameter", Map.of("prefix", "must be left out if key is given"));
        }
        return new Command.WatchKeys(
                key.or(() -> prefix).orElse(""),
                key.isPresent(),
                query(request, "cursor").flatMap(KeyCursor::parse),
                limit(request));
    }

    // ---- work

    static Command.AddWork addWork(Request request) {
        return new Command.AddWork(
                request.body() instanceof JsonArray many
                        ? many.stream()
                                .map(each -> newWork((JsonObject) each, false))
                                .toList()
                        : List.of(newWork(body(request), false)));
    }

    static Command.NewWork newWork(JsonObject item, boolean holdsByDefault) {
        boolean untilRead = holdsByDefault && item.getLong("hold_seconds") == null;
        List<String> dependsOn = texts(item.getJsonArray("depends_on"));
        Command.Terms terms = new Command.Terms(
                or(item.getLong("heartbeat_seconds"), 0L) * 1_000,
                millis(item, "not_before").orElse(0L),
                or(item.getLong("retry_seconds"), 0L) * 1_000,
                dependsOn,
                !dependsOn.isEmpty(),
                untilRead ? DEFAULT_HOLD_MILLIS : or(item.getLong("hold_seconds"), 0L) * 1_000,
                "",
                untilRead);
        // Whoever sends heartbeats is not cut off while he does, unless told so.
        long timeout = terms.heartbeatMillis() > 0 ? WorkRoutes.LONGEST_SECONDS : WORK_SECONDS;
        return new Command.NewWork(
                Optional.ofNullable(item.getString("work_id")),
                item.getString("work_type"),
                config(item),
                or(item.getInteger("priority"), PRIORITY),
                or(item.getInteger("max_attempts"), ATTEMPTS),
                or(item.getLong("timeout_seconds"), timeout) * 1_000,
                terms);
    }

    static byte[] config(JsonObject item) {
        return raw(item, "config", EMPTY);
    }

    /** The same request is the same bytes, whatever order its sender's library chose. */
    static Set<String> sorted(JsonArray types) {
        return new TreeSet<>(texts(types));
    }

    static Command startWork(Request request) {
        return new Command.StartWork(request.path().get("id"), node(request), attempt(request));
    }

    static Command releaseWork(Request request) {
        return new Command.ReturnWork(
                request.path().get("id"), node(request), body(request).getInteger("attempt"));
    }

    static Command.CompleteWork completeWork(Request request) {
        return new Command.CompleteWork(
                request.path().get("id"), node(request), attempt(request), result(body(request)));
    }

    static byte[] result(JsonObject report) {
        return raw(report, "result", NOTHING);
    }

    /** What a worker that completes its work wants to do next. */
    static boolean wantsNext(Request request) {
        return body(request).containsKey("next_types");
    }

    static Command claimNext(Request request) {
        return new Command.ClaimWork(node(request), sorted(body(request).getJsonArray("next_types")), 1);
    }

    static Command failWork(Request request) {
        Long pause = body(request).getLong("retry_seconds");
        return new Command.FailWork(
                request.path().get("id"),
                node(request),
                attempt(request),
                raw(body(request), "error", NOTHING),
                body(request).getBoolean("retry", true),
                pause == null ? OptionalLong.empty() : OptionalLong.of(pause * 1_000));
    }

    static Command heartbeat(Request request) {
        return new Command.HeartbeatWork(request.path().get("id"), node(request), attempt(request), progress(request));
    }

    static Optional<byte[]> progress(Request request) {
        return body(request).getValue("progress") instanceof RawJson json ? Optional.of(json.utf8()) : Optional.empty();
    }

    static Command interruptWork(Request request) {
        return new Command.InterruptWork(
                request.path().get("id"), node(request), body(request).getInteger("attempt"), progress(request));
    }

    static Command retryWork(Request request) {
        return new Command.RetryWork(request.path().get("id"));
    }

    static Command cancelWork(Request request) {
        return new Command.CancelWork(request.path().get("id"));
    }

    static Command deleteWork(Request request) {
        return new Command.DeleteWork(request.path().get("id"));
    }

    static Command getWork(Request request) {
        return new Command.GetWork(request.path().get("id"));
    }

    // ---- nodes and work types

    static Command cordon(Request request) {
        JsonObject body = body(request);
        Long ttl = body.getLong("ttl_seconds");
        return new Command.CordonNode(
                request.path().get("id"),
                or(body.getString("owner"), CORDON_OWNER),
                Optional.ofNullable(body.getString("reason")),
                ttl == null ? OptionalLong.empty() : OptionalLong.of(ttl * 1_000),
                or(body.getBoolean("if_idle"), false));
    }

    static Command uncordon(Request request) {
        return new Command.UncordonNode(request.path().get("id"), query(request, "owner"));
    }

    static Command getNode(Request request) {
        return new Command.GetNode(request.path().get("id"));
    }

    static Command limitType(Request request) {
        return new Command.LimitType(
                request.path().get("type"), OptionalLong.of(body(request).getLong("limit")));
    }

    static Command unlimitType(Request request) {
        return new Command.LimitType(request.path().get("type"), OptionalLong.empty());
    }

    static Command pauseType(Request request) {
        return new Command.PauseType(request.path().get("type"), true);
    }

    static Command resumeType(Request request) {
        return new Command.PauseType(request.path().get("type"), false);
    }

    // ---- jobs

    static Command assignJob(Request request) {
        var details = JsonBytes.object(
                body(request).getMap(),
                (to, members) -> members.forEach((name, value) -> {
                    if (value instanceof RawJson json) {
                        to.raw(name, json.utf8());
                    }
                }));
        return new Command.AssignJob(request.path().get("id"), node(request), details.getBytes());
    }

    static Command startJob(Request request) {
        return new Command.StartJob(request.path().get("id"), maybeNode(request));
    }

    /** A job that ends with an error has failed, unless it says otherwise. */
    static Command endJob(Request request) {
        JsonObject body = body(request);
        byte[] error = raw(body, "error", NOTHING);
        boolean failed = body.getValue("error") instanceof RawJson json && !json.isNull();
        return new Command.EndJob(
                request.path().get("id"),
                maybeNode(request),
                body.getBoolean("success", !failed),
                failed ? error : raw(body, "result", NOTHING));
    }

    static Command deleteJob(Request request) {
        return new Command.DeleteJob(request.path().get("id"));
    }

    static Command listJobs(Request request) {
        return new Command.ListJobs(query(request, "node"), query(request, "after"), limit(request));
    }

    // ---- locks

    static Command acquireLock(Request request) {
        return new Command.AcquireLock(
                request.path().get("name"),
                body(request).getString("owner"),
                Optional.ofNullable(body(request).getString("holder")),
                or(body(request).getLong("ttl_seconds"), LOCK_SECONDS) * 1_000);
    }

    static Command renewLock(Request request) {
        return new Command.RenewLock(
                request.path().get("name"),
                body(request).getString("owner"),
                body(request).getLong("token"));
    }

    static Command releaseLock(Request request) {
        return new Command.ReleaseLock(
                request.path().get("name"),
                body(request).getString("owner"),
                body(request).getLong("token"));
    }

    static Command getLock(Request request) {
        return new Command.GetLock(request.path().get("name"));
    }

    // ---- fields

    static JsonObject body(Request request) {
        return (JsonObject) request.body();
    }

    static String node(Request request) {
        return body(request).getString("node_id");
    }

    private static OptionalInt attempt(Request request) {
        return OptionalInt.of(body(request).getInteger("attempt"));
    }

    /** An assignment may have a field of this name too, which is kept as raw JSON. */
    static Optional<Submission> submission(String id, JsonObject report) {
        return report.getValue("submission") instanceof Number created
                ? Optional.of(new Submission(id, created.longValue()))
                : Optional.empty();
    }

    static List<String> texts(JsonArray values) {
        return values == null
                ? List.of()
                : values.stream().map(String.class::cast).toList();
    }

    static Optional<Long> millis(JsonObject from, String name) {
        return Optional.ofNullable(from.getString(name))
                .map(time -> Math.max(0, OffsetDateTime.parse(time).toInstant().toEpochMilli()));
    }

    private static Optional<String> maybeNode(Request request) {
        return Optional.ofNullable(node(request));
    }

    static byte[] raw(JsonObject from, String name, byte[] otherwise) {
        Map<String, Object> members = from.getMap();
        return members.get(name) instanceof RawJson json && !json.isNull() ? json.utf8() : otherwise;
    }

    private static <T> T or(T value, T otherwise) {
        return value == null ? otherwise : value;
    }

    static Optional<String> query(Request request, String name) {
        return Optional.ofNullable(request.query().get(name));
    }

    static int limit(Request request) {
        return query(request, "limit").map(Integer::parseInt).orElse(PAGE);
    }
}
