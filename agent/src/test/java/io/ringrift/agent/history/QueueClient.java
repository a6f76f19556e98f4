package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Input;
import io.ringrift.agent.history.AttemptModel.Output;
import io.ringrift.agent.history.AttemptModel.Status;
import io.ringrift.agent.history.AttemptModel.Step;
import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.history.SweepCheck.Tally;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends the queue's requests for one chapter, and records what it is told. Changes are sent once and without an
 * idempotency key, as workers send them.
 */
final class QueueClient {
    /** A history proves nothing about a kind of request that never succeeded. */
    static final List<String> KINDS = List.of(
            "submit",
            "sweep submit",
            "numbered claim",
            "numbered start",
            "numbered heartbeat",
            "numbered complete",
            "numbered fail",
            "stale report refused",
            "bulk complete",
            "acknowledge",
            "feed",
            "sweep record",
            "sweep heartbeat",
            "sweep compared");

    /** All workers share a name, so that only the attempt number tells their claims apart. */
    private static final String NODE = "worker";

    /** No timeout and no hold ends during a history, even if a wrong clock moves the state's time by hours. */
    private static final long FOREVER_SECONDS = Duration.ofDays(7).toSeconds();

    private static final Set<Integer> OK = Set.of(200, 201);
    private static final Set<Integer> OK_OR_ABSENT = Set.of(200, 404);

    private final String name;
    private final StateClient client;
    private final QueueChapter chapter;
    private final Counts counts;

    /** @param mayFail whether its worker may fail it for good */
    record Claim(String id, int attempt, boolean mayFail) {
        Claim previous() {
            return new Claim(id, attempt - 1, mayFail);
        }
    }

    record Batch(List<Integer> numbers, boolean hold, boolean mayFail) {}

    /** The status is 0 if no answer says what happened. */
    private record Reply(int status, JsonObject body, boolean unknown, long call, long end) {
        boolean isOk() {
            return OK.contains(status);
        }
    }

    QueueClient(String name, StateClient client, QueueChapter chapter, Counts counts) {
        this.name = name;
        this.client = client;
        this.chapter = chapter;
        this.counts = counts;
    }

    void submit(Batch batch) {
        List<String> ids = ids(chapter.type + "p", batch);
        List<JsonObject> items = ids.stream()
                .map(id -> options(batch).put("work_id", id).put("config", config(batch)))
                .toList();
        Reply reply = post("submit", "/work", new JsonArray(items), OK);
        ids.forEach(id -> record(reply, new Input.Submit(id, batch.hold()), Output.Taken::new));
    }

    void submitToSweep(Batch batch) {
        List<JsonObject> items = batch.numbers().stream()
                .map(number -> JsonObject.of("number", number, "config", config(batch)))
                .toList();
        Reply reply = post("sweep submit", sweepPath(), options(batch).put("items", new JsonArray(items)), OK);
        for (String id : ids(chapter.sweep, batch)) {
            record(reply, new Input.Submit(id, batch.hold()), () -> {
                boolean created = find(reply, "items", id).orElseThrow().getBoolean("created");
                return created ? new Output.Taken() : new Output.Refused();
            });
        }
        if (reply.isOk()) {
            chapter.add(Tally.of(reply.body.getJsonObject("sweep")), reply.call, reply.end);
        }
    }

    List<Claim> claim(int max) {
        JsonObject body = JsonObject.of("node_id", NODE, "work_types", JsonArray.of(chapter.type), "max", max);
        return claims(post("numbered claim", "/work/claim", body, OK), "items");
    }

    /** Returns the status of the answer, or 0 if there was none. */
    int report(Claim claim, Step step) {
        JsonObject body = JsonObject.of("node_id", NODE, "attempt", claim.attempt());
        String outcome = AttemptModel.outcome(claim.attempt());
        boolean fails = step == Step.FAIL || step == Step.FAIL_AND_RETRY;
        if (fails) {
            body.put("error", outcome).put("retry", step == Step.FAIL_AND_RETRY);
        } else if (step == Step.COMPLETE) {
            body.put("result", outcome);
        }
        String action = fails ? "fail" : step.name().toLowerCase(Locale.ROOT);
        Reply reply = post("numbered " + action, "/work/" + claim.id() + "/" + action, body, Set.of(200, 404, 409));
        recordReport(reply, claim, step, reply.status >= 400 ? Optional.of(reply.body) : Optional.empty());
        return reply.status;
    }

    /** Completes all these in one request, and returns the claims that came with the answer. */
    List<Claim> complete(List<Claim> claims, boolean wantsNext) {
        JsonArray reports = new JsonArray();
        for (Claim claim : claims) {
            JsonObject report = JsonObject.of("work_id", claim.id(), "node_id", NODE, "attempt", claim.attempt())
                    .put("result", AttemptModel.outcome(claim.attempt()));
            reports.add(wantsNext ? report.put("next_types", JsonArray.of(chapter.type)) : report);
        }
        Reply sent = post("bulk complete", "/work-bulk/complete", reports, OK);
        // A report first starts its item, which may have happened even if the answer is a 503.
        Reply reply = new Reply(sent.status, sent.body, !sent.isOk(), sent.call, sent.end);
        claims.forEach(claim -> recordReport(reply, claim, Step.COMPLETE, find(reply, "refused", claim.id())));
        return claims(reply, "next");
    }

    void acknowledge(List<String> ids) {
        Reply reply = post("acknowledge", "/work-bulk/acknowledge", JsonObject.of("work_ids", new JsonArray(ids)), OK);
        ids.forEach(id -> record(reply, new Input.Acknowledge(id), Output.Taken::new));
    }

    void read(String id) {
        Reply reply = get("read", "/work/" + id, OK_OR_ABSENT, false);
        if (reply.status != 0) {
            record(reply, new Input.Read(id), () -> reply.isOk() ? shown(reply.body) : new Output.Absent());
        }
    }

    /** Reads one page of a feed, and returns the ids of the held results on it. */
    List<String> follow(FeedCheck.Reader feed, int limit, boolean waits) {
        String query = chapter.query(feed) + "&limit=" + limit + (waits ? "&wait_seconds=1" : "");
        return recordPage(feed, get("feed", "/work-ended?" + query, OK, false), waits);
    }

    void readSweep() {
        recordTally(get("sweep record", sweepPath(), OK_OR_ABSENT, false));
    }

    void sendSweepHeartbeat() {
        recordTally(post("sweep heartbeat", sweepPath() + "/heartbeat", "", OK_OR_ABSENT));
    }

    /** Reads all that the checks need once the chapter's clients have left. Then its items are deleted. */
    void finish() {
        // A delayed request or the retention may still change the sweep, and then the comparison has to be repeated.
        for (int tries = 0; tries < 10; tries++) {
            Optional<Tally> before = recordTally(get("sweep record", sweepPath(), OK_OR_ABSENT, true));
            Optional<Map<String, Output>> items = list();
            Optional<Tally> after = recordTally(get("sweep record", sweepPath(), OK_OR_ABSENT, true));
            if (before.isPresent() && items.isPresent() && before.equals(after)) {
                chapter.compare(before.get(), items.get());
                counts.note("sweep compared", before.get().submitted() > 0 ? 1 : 0);
                counts.note("forgotten in sweeps", before.get().forgotten());
                break;
            }
        }
        for (FeedCheck.Reader feed : chapter.feeds) {
            recordPage(feed, get("feed", "/work-ended?limit=1000&" + chapter.query(feed), OK, true), false);
        }
        delete("sweep", chapter.sweep);
        delete("type", chapter.type);
    }

    private Optional<Map<String, Output>> list() {
        Reply reply = get("list", "/work?limit=1000&type=" + chapter.type, OK, true);
        if (!reply.isOk() || reply.body.getValue("next") != null) {
            return Optional.empty();
        }
        Map<String, Output> listed = new HashMap<>();
        objects(reply, "items").forEach(item -> listed.put(item.getString("work_id"), shown(item)));
        Set<String> ids = chapter.ids();
        ids.addAll(listed.keySet());
        ids.forEach(id -> record(reply, new Input.Read(id), () -> listed.getOrDefault(id, new Output.Absent())));
        return Optional.of(listed);
    }

    /** Keeps the state small, so that nothing is forgotten for lack of space however long the history is. */
    private void delete(String filter, String value) {
        String body = JsonObject.of(filter, value).encode();
        send(
                "bulk delete",
                OK,
                () -> client.untilKnown("POST", "/work-bulk/delete", body, "delete:" + value, Duration.ofSeconds(20)));
    }

    private List<Claim> claims(Reply reply, String field) {
        List<Claim> claims = objects(reply, field).stream()
                .map(item -> new Claim(
                        item.getString("work_id"),
                        item.getInteger("attempt"),
                        item.getJsonObject("config").getBoolean("may_fail")))
                .toList();
        claims.forEach(claim -> record(reply, new Input.Claim(claim.id(), claim.attempt()), Output.Taken::new));
        return claims;
    }

    private void recordReport(Reply reply, Claim claim, Step step, Optional<JsonObject> refusal) {
        String code = refusal.map(error -> error.getString("code")).orElse("");
        counts.note("stale report refused", code.equals("STALE_ATTEMPT") ? 1 : 0);
        // These two are also refused if the item is already or not yet running, which the model does not tell apart.
        if (!(code.equals("WRONG_STATE") && (step == Step.START || step == Step.COMPLETE))) {
            record(
                    reply,
                    new Input.Report(claim.id(), claim.attempt(), step),
                    () -> refusal.isPresent() ? new Output.Refused() : new Output.Taken());
        }
    }

    private List<String> recordPage(FeedCheck.Reader feed, Reply reply, boolean waited) {
        List<JsonObject> items = objects(reply, "items");
        items.forEach(item -> record(reply, new Input.Follow(item.getString("work_id")), () -> shown(item)));
        if (reply.isOk()) {
            boolean missed = reply.body.getBoolean("missed");
            counts.note("feed said missed", missed ? 1 : 0);
            List<String> ids =
                    items.stream().map(item -> item.getString("work_id")).toList();
            // A wait that is over may give the answer that it began with.
            boolean last = !waited && !reply.body.getBoolean("more");
            chapter.add(
                    feed, new FeedCheck.Page(ids, last, missed, reply.call, reply.end), reply.body.getString("cursor"));
        }
        return items.stream()
                .filter(QueueClient::hasHold)
                .map(item -> item.getString("work_id"))
                .toList();
    }

    private Optional<Tally> recordTally(Reply reply) {
        if (reply.status == 0) {
            return Optional.empty();
        }
        Tally tally = reply.isOk() ? Tally.of(reply.body) : Tally.NO_RECORD;
        chapter.add(tally, reply.call, reply.end);
        return Optional.of(tally);
    }

    /** A request that was surely not applied is left out. */
    private void record(Reply reply, Input input, Supplier<Output> told) {
        if (reply.status != 0) {
            chapter.add(Operation.answered(name, input, told.get(), reply.call, reply.end));
        } else if (reply.unknown) {
            chapter.add(Operation.unknown(name, input, reply.call));
        }
    }

    private Reply post(String kind, String path, Object body, Set<Integer> expected) {
        return send(kind, expected, () -> client.once("POST", path, body.toString()));
    }

    /** @param surely whether to ask until an agent answers */
    private Reply get(String kind, String path, Set<Integer> expected, boolean surely) {
        return send(kind, expected, () -> surely ? client.untilAnswered(path) : client.once("GET", path, ""));
    }

    private Reply send(String kind, Set<Integer> expected, Supplier<Outcome> request) {
        long call = System.nanoTime();
        Outcome outcome = request.get();
        long end = System.nanoTime();
        counts.count(kind, outcome);
        if (outcome instanceof Outcome.Answered(int status, JsonObject body)) {
            if (expected.contains(status)) {
                counts.note(kind, OK.contains(status) ? 1 : 0);
                return new Reply(status, body, false, call, end);
            }
            counts.surprise(kind + ": " + status + " " + body);
        }
        return new Reply(0, new JsonObject(), !(outcome instanceof Outcome.NotDone), call, end);
    }

    private String sweepPath() {
        return "/work-sweeps/" + chapter.sweep;
    }

    private JsonObject options(Batch batch) {
        JsonObject options = new JsonObject()
                .put("work_type", chapter.type)
                .put("max_attempts", 100)
                .put("timeout_seconds", FOREVER_SECONDS)
                .put("heartbeat_seconds", QueueChapter.LEASE.toSeconds());
        return options.put("hold_seconds", batch.hold() ? FOREVER_SECONDS : 0);
    }

    private static JsonObject config(Batch batch) {
        return JsonObject.of("may_fail", batch.mayFail());
    }

    private static List<String> ids(String start, Batch batch) {
        return batch.numbers().stream().map(number -> start + "-" + number).toList();
    }

    private static Output shown(JsonObject item) {
        String status = item.getString("status");
        if (!status.equals("completed") && !status.equals("failed")) {
            return new Output.Unfinished(hasHold(item));
        }
        return new Output.Ended(
                Status.valueOf(status.toUpperCase(Locale.ROOT)),
                item.getInteger("attempt"),
                String.valueOf(item.getValue(status.equals("completed") ? "result" : "error")),
                hasHold(item));
    }

    private static boolean hasHold(JsonObject item) {
        return item.getValue("hold_seconds") != null;
    }

    private static List<JsonObject> objects(Reply reply, String field) {
        JsonArray all = reply.isOk() ? reply.body.getJsonArray(field) : new JsonArray();
        return IntStream.range(0, all.size()).mapToObj(all::getJsonObject).toList();
    }

    private static Optional<JsonObject> find(Reply reply, String field, String id) {
        return objects(reply, field).stream()
                .filter(item -> item.getString("work_id").equals(id))
                .findFirst();
    }
}
