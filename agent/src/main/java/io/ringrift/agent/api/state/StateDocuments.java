package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Answers of the replicated state as the JSON that clients see. */
final class StateDocuments {
    private static final Set<String> NUMBERS =
            Set.of("version", "token", "epoch", "limit_bytes", "used_bytes", "attempt", "held");

    private StateDocuments() {}

    /** @param encoded an {@link Answer} @throws ApiException where it is a refusal */
    static Reply reply(byte[] encoded) {
        return reply(answer(encoded));
    }

    static Answer answer(byte[] encoded) {
        try {
            return Answer.decode(encoded);
        } catch (IOException e) {
            throw new IllegalStateException("cannot decode the response of the replicated state: " + e.getMessage(), e);
        }
    }

    /** Completed work with what was claimed next, if there was any. @throws ApiException where it was not completed */
    static Reply completed(Answer completed, Answer.Claimed claimed) {
        if (!(completed instanceof Answer.Work(var item))) {
            return reply(completed);
        }
        Optional<WorkItem> next = claimed.items().stream().findFirst();
        return json(JsonBytes.object(item, (to, of) -> {
            WorkDocuments.item(to, of);
            to.objectOrNull("next", next, WorkDocuments.of(claimed));
        }));
    }

    static Reply reply(Answer answer) {
        return reply(answer, WorkDocuments::item);
    }

    /** @param work writes a work item of a read */
    static Reply reply(Answer answer, JsonBytes.Members<WorkItem> work) {
        return switch (answer) {
            case Answer.Value(var value) -> json(JsonBytes.object(value, StateDocuments::keyValue));
            case Answer.Version version ->
                json(JsonBytes.object(
                        version, (to, of) -> to.text("key", of.key()).number("version", of.version())));
            case Answer.Values(var values, var more) ->
                json(JsonBytes.object(
                        values,
                        (to, all) -> to.many("items", all, StateDocuments::keyValue)
                                .textOrNull("next", next(all, more, KeyValue::key))));
            case Answer.Changes page ->
                json(JsonBytes.object(
                        page,
                        (to, of) -> to.many("items", of.changes(), StateDocuments::change)
                                .text("cursor", of.cursor().text())
                                .flag("more", of.more())));
            case Answer.Added(var items) -> items(201, items, WorkDocuments::item);
            case Answer.Claimed claimed -> items(200, claimed.items(), WorkDocuments.of(claimed));
            case Answer.Work(var item) -> json(JsonBytes.object(item, work));
            case Answer.WorkPage(var items, var more) ->
                json(JsonBytes.object(
                        items,
                        (to, all) -> to.many("items", all, work).textOrNull("next", next(all, more, WorkItem::id))));
            case Answer.WorkCounts(var counts) -> json(JsonBytes.object(counts, StateDocuments::counts));
            case Answer.JobState state -> json(JsonBytes.object(state, StateDocuments::job));
            case Answer.Jobs(var jobs, var more) ->
                json(JsonBytes.object(
                        jobs,
                        (to, all) -> to.many("items", all, StateDocuments::job)
                                .textOrNull(
                                        "next",
                                        next(all, more, state -> state.job().id()))));
            case Answer.Held held ->
                json(JsonBytes.object(held, (to, of) -> {
                    to.text("name", of.lock().name())
                            .text("owner", of.lock().owner())
                            .number("token", of.lock().token())
                            .seconds("expires_in_seconds", of.expiresInMillis());
                    of.lock().holder().ifPresent(holder -> to.text("holder", holder));
                }));
            case Answer.Beat beat ->
                json(JsonBytes.object(
                        beat,
                        (to, of) -> to.text("work_id", of.id())
                                .number("attempt", of.attempt())
                                .flag("cancelled", of.cancelled())
                                .seconds("expires_in_seconds", Math.max(0, of.expiresInMillis()))));
            case Answer.Retried retried ->
                json(JsonBytes.object(retried, (to, of) -> {
                    WorkDocuments.item(to, of.item());
                    to.texts("retried", of.ids()).number("retried_count", of.count());
                }));
            case Answer.Node(var node) -> json(JsonBytes.object(node, QueueDocuments::node));
            case Answer.Nodes nodes -> json(JsonBytes.object(nodes, QueueDocuments::nodes));
            case Answer.Type(var type) -> json(JsonBytes.object(type, QueueDocuments::type));
            case Answer.Waiting _ -> throw new IllegalArgumentException("no route answers with these counts alone");
            case Answer.Types types -> QueueDocuments.types(types, Map.of());
            case Answer.QueueAnswer ofQueue -> WorkDocuments.reply(ofQueue, work);
            case Answer.SweepAnswer ofSweeps -> json(JsonBytes.object(ofSweeps, SweepDocuments::write));
            case Answer.Done() -> Reply.ok(new JsonObject());
            case Answer.Refusal refusal -> throw exception(refusal);
        };
    }

    static ApiException exception(Answer.Refusal refusal) {
        JsonObject details = new JsonObject();
        refusal.details()
                .forEach((name, value) -> details.put(name, NUMBERS.contains(name) ? Long.valueOf(value) : value));
        // Workers repeat a report that gets this code.
        boolean backPressure = "uncollected".equals(refusal.details().get("reason"));
        return new ApiException(
                backPressure ? ErrorCode.OVERLOADED : ErrorCode.of(refusal.code()), refusal.message(), details);
    }

    private static Reply items(int status, List<WorkItem> items, JsonBytes.Members<WorkItem> work) {
        return new Reply.Document(
                status, Reply.JSON, JsonBytes.object(items, (to, all) -> to.many("items", all, work)));
    }

    private static Reply json(Buffer document) {
        return new Reply.Document(200, Reply.JSON, document);
    }

    /** What to give as {@code after} for the next page. */
    private static <T> Optional<String> next(List<T> page, boolean more, java.util.function.Function<T, String> name) {
        return more ? Optional.of(name.apply(page.getLast())) : Optional.empty();
    }

    private static void keyValue(JsonBytes to, KeyValue value) {
        to.text("key", value.key()).raw("value", value.value()).number("version", value.version());
    }

    private static void change(JsonBytes to, Answer.Change change) {
        change.value().ifPresentOrElse(value -> keyValue(to, value), () -> to.text("key", change.key()));
        to.flag("deleted", change.value().isEmpty());
    }

    static void counts(JsonBytes to, List<Long> counts) {
        for (WorkItem.Status status : WorkItem.Status.values()) {
            // The encoded counts leave out a last one of 0.
            to.number(lower(status), status.ordinal() < counts.size() ? counts.get(status.ordinal()) : 0);
        }
        to.number("total", counts.stream().mapToLong(Long::longValue).sum());
    }

    private static void job(JsonBytes to, Answer.JobState state) {
        Job job = state.job();
        to.text("job_id", job.id())
                .text("node_id", job.node())
                .text("status", lower(job.status()))
                .flag("orphaned", state.orphaned())
                .text("assigned_at", time(job.assignedMillis()))
                .text("changed_at", time(job.changedMillis()))
                .raw(job.status() == Job.Status.FAILED ? "error" : "result", job.outcome())
                .members(job.details());
    }

    static String lower(Enum<?> status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
