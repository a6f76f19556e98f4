package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueAnswers.Rejection;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.timeline.Attempt;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Writes work items, and the answers about many of them, as the JSON that clients see. */
final class WorkDocuments {
    private WorkDocuments() {}

    /** Writes items as this request wants them. */
    static JsonBytes.Members<WorkItem> of(Request request) {
        boolean brief = WorkCommands.isBrief(request);
        return (to, item) -> item(to, item, brief);
    }

    /** Workers repeat the submission in their reports, so they get it only if the voters can check it. */
    static JsonBytes.Members<WorkItem> of(Answer.Claimed claimed) {
        return (to, item) -> {
            item(to, item);
            if (claimed.checksSubmissions()) {
                to.number("submission", item.createdMillis());
            }
        };
    }

    static void item(JsonBytes to, WorkItem item) {
        item(to, item, false);
    }

    static Reply reply(Answer.QueueAnswer answer, JsonBytes.Members<WorkItem> work) {
        Buffer document = JsonBytes.object(answer, (to, of) -> {
            switch (of) {
                case QueueAnswers.Submitted(var receipts) -> to.many("items", receipts, WorkDocuments::receipt);
                case QueueAnswers.Evicted(var ids, var count) ->
                    to.texts("work_ids", ids).number("count", count);
                case QueueAnswers.Changed(var changed, var refused, var refusedCount, var next) ->
                    to.number("changed", changed)
                            .many("refused", refused, WorkDocuments::rejection)
                            .number("refused_count", refusedCount)
                            .textOrNull("next", next);
                case QueueAnswers.Found(var items, var next) ->
                    to.many("items", items, work).textOrNull("next", next);
                case QueueAnswers.Ended(var items, var cursor, var more, var missed) ->
                    to.many("items", items, work)
                            .text("cursor", cursor.text())
                            .flag("more", more)
                            .flag("missed", missed);
                case QueueAnswers.Outside(var workers) -> to.many("workers", workers, QueueDocuments::outside);
                case QueueAnswers.Explained _ ->
                    throw new IllegalArgumentException("no route answers with reasons alone");
            }
        });
        return new Reply.Document(answer instanceof QueueAnswers.Submitted ? 201 : 200, Reply.JSON, document);
    }

    private static void item(JsonBytes to, WorkItem item, boolean brief) {
        boolean completed =
                item.status() == WorkItem.Status.COMPLETED || item.lease().delivered();
        to.text("work_id", item.id()).text("work_type", item.type());
        if (!brief) {
            to.raw("config", item.config());
        }
        to.text("status", StateDocuments.lower(item.status()))
                .number("priority", item.priority())
                .number("attempts", item.attempts())
                .number("attempt", item.attempt())
                .number("max_attempts", item.maxAttempts())
                .number("interruptions", item.lease().history().interruptions())
                .seconds("timeout_seconds", item.timeoutMillis())
                .textOrNull("claimed_by", item.claimant().filter(node -> item.status() != WorkItem.Status.PENDING))
                .text("created_at", StateDocuments.time(item.createdMillis()))
                .textOrNull("started_at", timeIfSet(item.timeline().startedMillis()))
                .text("changed_at", StateDocuments.time(item.changedMillis()))
                .textOrNull("times_out_at", timeIfSet(item.deadlineMillis()));
        if (!(brief && completed)) {
            to.raw(completed ? "result" : "error", item.outcome());
        }
        if (!brief) {
            to.many("history", item.history(), WorkDocuments::attempt);
        }
        if (item.isOfSweep()) {
            to.text("sweep", item.sweep()).number("number", item.number());
        }
        if (item.timeline().holdMillis() > 0) {
            to.seconds("hold_seconds", item.timeline().holdMillis());
        }
        if (!item.timeline().submitter().isEmpty()) {
            to.text("submitted_by", item.timeline().submitter());
        }
        if (item.isHeldWithToken()) {
            lease(to, item.lease().withHeartbeatMillis(item.heartbeatMillis()), brief);
        } else if (!item.lease().isNone()) {
            lease(to, item.lease(), brief);
        }
    }

    /** Items that were added without any of these fields do not show them. */
    private static void lease(JsonBytes to, WorkLease lease, boolean brief) {
        to.seconds("heartbeat_seconds", lease.heartbeatMillis())
                .seconds("retry_seconds", lease.retryMillis())
                .textOrNull("not_before", timeIfSet(lease.notBeforeMillis()))
                .texts("depends_on", lease.dependsOn())
                .flag("cancelled", lease.cancelled());
        if (!brief) {
            to.raw("progress", lease.progress());
        }
        if (!lease.history().inputs().isEmpty()) {
            to.texts("inputs", lease.history().inputs());
        }
    }

    private static void attempt(JsonBytes to, Attempt attempt) {
        to.number("attempt", attempt.number())
                .text("node_id", attempt.node())
                .text("started_at", StateDocuments.time(attempt.startedMillis()))
                .text("ended_at", StateDocuments.time(attempt.endedMillis()))
                .text("outcome", StateDocuments.lower(attempt.outcome()))
                .textOrNull("error", Optional.of(attempt.error()).filter(error -> !error.isEmpty()));
    }

    static void receipt(JsonBytes to, Receipt receipt) {
        to.text("work_id", receipt.id())
                .text("status", StateDocuments.lower(receipt.status()))
                .flag(
                        "created",
                        receipt.disposition() == Disposition.CREATED
                                || receipt.disposition() == Disposition.CREATED_AGAIN);
        switch (receipt.disposition()) {
            case CREATED, EXISTS -> {}
            case CREATED_AGAIN -> to.flag("rerun", true);
            case DIFFERS -> to.flag("differs", true);
            case FORGOTTEN -> to.flag("forgotten", true);
        }
    }

    private static void rejection(JsonBytes to, Rejection rejection) {
        to.text("work_id", rejection.id())
                .text("code", ErrorCode.of(rejection.code()).name())
                .text("message", rejection.message());
    }

    private static Optional<String> timeIfSet(long millis) {
        return millis > 0 ? Optional.of(StateDocuments.time(millis)) : Optional.empty();
    }
}
