package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkLease;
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
            throw new IllegalStateException("the log's answer cannot be read: " + e.getMessage(), e);
        }
    }

    /** Completed work with what was claimed next, if there was any. @throws ApiException where it was not completed */
    static Reply completed(Answer completed, Answer claimed) {
        if (!(completed instanceof Answer.Work(var item))) {
            return reply(completed);
        }
        Optional<WorkItem> next =
                claimed instanceof Answer.Claimed(var items) ? items.stream().findFirst() : Optional.empty();
        return json(JsonBytes.object(item, (to, of) -> {
            work(to, of);
            to.objectOrNull("next", next, StateDocuments::work);
        }));
    }

    private static Reply reply(Answer answer) {
        return reply(answer, StateDocuments::work);
    }

    /** The same, with the reason why each item is pending. @param types by name, as far as they are known */
    static Reply reply(Answer answer, Map<String, TypeCounts> types) {
        return reply(answer, (to, item) -> {
            work(to, item);
            PendingReason.of(item, types)
                    .ifPresent(reason ->
                            to.text("pending_reason", reason.token()).text("pending_message", reason.message()));
        });
    }

    private static Reply reply(Answer answer, JsonBytes.Members<WorkItem> work) {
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
            case Answer.Added(var items) -> items(201, items);
            case Answer.Claimed(var items) -> items(200, items);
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
                    work(to, of.item());
                    to.texts("retried", of.ids()).number("retried_count", of.count());
                }));
            case Answer.Node(var node) -> json(JsonBytes.object(node, QueueDocuments::node));
            case Answer.Nodes nodes -> json(JsonBytes.object(nodes, QueueDocuments::nodes));
            case Answer.Type(var type) -> json(JsonBytes.object(type, QueueDocuments::type));
            case Answer.Types types -> json(JsonBytes.object(types, QueueDocuments::types));
            case Answer.Done() -> Reply.ok(new JsonObject());
            case Answer.Refusal refusal -> throw exception(refusal);
        };
    }

    private static ApiException exception(Answer.Refusal refusal) {
        JsonObject details = new JsonObject();
        refusal.details()
                .forEach((name, value) -> details.put(name, NUMBERS.contains(name) ? Long.valueOf(value) : value));
        return new ApiException(ErrorCode.of(refusal.code()), refusal.message(), details);
    }

    private static Reply items(int status, List<WorkItem> items) {
        return new Reply.Document(
                status, Reply.JSON, JsonBytes.object(items, (to, all) -> to.many("items", all, StateDocuments::work)));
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

    private static void work(JsonBytes to, WorkItem item) {
        boolean completed =
                item.status() == WorkItem.Status.COMPLETED || item.lease().delivered();
        to.text("work_id", item.id())
                .text("work_type", item.type())
                .raw("config", item.config())
                .text("status", lower(item.status()))
                .number("priority", item.priority())
                .number("attempts", item.attempts())
                .number("attempt", item.attempt())
                .number("max_attempts", item.maxAttempts())
                .number("interruptions", item.lease().history().interruptions())
                .seconds("timeout_seconds", item.timeoutMillis())
                .textOrNull("claimed_by", item.claimant().filter(node -> item.status() != WorkItem.Status.PENDING))
                .text("created_at", time(item.createdMillis()))
                .text("changed_at", time(item.changedMillis()))
                .textOrNull(
                        "times_out_at",
                        Optional.of(item.deadlineMillis())
                                .filter(deadline -> deadline > 0)
                                .map(StateDocuments::time))
                .raw(completed ? "result" : "error", item.outcome());
        if (!item.lease().isNone()) {
            lease(to, item.lease());
        }
    }

    /** Left out of work that was added without any of it. */
    private static void lease(JsonBytes to, WorkLease workLease) {
        to.seconds("heartbeat_seconds", workLease.heartbeatMillis())
                .seconds("retry_seconds", workLease.retryMillis())
                .textOrNull(
                        "not_before",
                        Optional.of(workLease.notBeforeMillis())
                                .filter(start -> start > 0)
                                .map(StateDocuments::time))
                .texts("depends_on", workLease.dependsOn())
                .flag("cancelled", workLease.cancelled())
                .raw("progress", workLease.progress());
        if (!workLease.history().inputs().isEmpty()) {
            to.texts("inputs", workLease.history().inputs());
        }
    }

    static void counts(JsonBytes to, List<Long> counts) {
        for (WorkItem.Status status : WorkItem.Status.values()) {
            // Leaders of the first version do not know the last one.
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
