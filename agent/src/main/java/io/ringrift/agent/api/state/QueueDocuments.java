package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.state.SuspendedQueue;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.NodeWork;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes nodes and work types as the JSON that clients see. */
public final class QueueDocuments {
    private QueueDocuments() {}

    /** The answer of {@code GET /raft/suspended}. */
    public static Reply suspended(SuspendedQueue queue) {
        return new Reply.Document(
                200,
                Reply.JSON,
                JsonBytes.object(
                        queue,
                        (to, of) -> to.text("group", of.group())
                                .number("applied_index", of.appliedIndex())
                                .flag("empty", of.empty())
                                .number("pending", of.pending())
                                .many("nodes", of.nodes(), QueueDocuments::node)));
    }

    static void nodes(JsonBytes to, Answer.Nodes nodes) {
        to.many("nodes", nodes.nodes(), QueueDocuments::node).number("unfinished", nodes.unfinished());
    }

    static void node(JsonBytes to, NodeWork node) {
        OptionalLong since =
                node.oldest().stream().mapToLong(NodeWork.Item::sinceMillis).findFirst();
        to.text("node_id", node.node())
                .flag("cordoned", !node.cordons().isEmpty())
                .many("cordons", node.cordons(), (each, cordon) -> cordon(each, cordon, node.nowMillis()))
                .number("held", node.held())
                .textOrNull(
                        "held_since",
                        since.stream().mapToObj(StateDocuments::time).findFirst())
                .secondsOrNull(
                        "held_seconds",
                        since.stream()
                                .map(millis -> Math.max(0, node.nowMillis() - millis))
                                .findFirst())
                .many("work", node.oldest(), QueueDocuments::item);
    }

    static void outside(JsonBytes to, QueueAnswers.OutsideWorker worker) {
        node(to, worker.node());
        to.secondsOrNull(
                "heard_seconds_ago",
                worker.heardMillis().stream()
                        .map(millis -> Math.max(0, worker.node().nowMillis() - millis))
                        .findFirst());
    }

    private static void cordon(JsonBytes to, Cordon cordon, long now) {
        to.text("owner", cordon.owner())
                .textOrNull("reason", cordon.reason())
                .text("since", StateDocuments.time(cordon.sinceMillis()))
                .secondsOrNull(
                        "expires_in_seconds",
                        cordon.expiresMillis().stream()
                                .map(end -> Math.max(0, end - now))
                                .findFirst());
    }

    private static void item(JsonBytes to, NodeWork.Item item) {
        to.text("work_id", item.id())
                .text("work_type", item.type())
                .text("status", item.running() ? "running" : "claimed")
                .text("since", StateDocuments.time(item.sinceMillis()));
    }

    /** @param waiting by type, the pending items that wait for room */
    static Reply types(Answer.Types types, Map<String, Long> waiting) {
        JsonBytes.Members<TypeCounts> withWaiting = (to, type) -> {
            type(to, type);
            to.number("waiting_for_room", waiting.getOrDefault(type.type(), 0L));
        };
        return new Reply.Document(200, Reply.JSON, JsonBytes.object(types, (to, of) -> {
            StateDocuments.counts(to, of.totals());
            to.objectOrNull(
                            "types",
                            Optional.of(of.types()),
                            (byName, all) -> all.forEach(
                                    type -> byName.objectOrNull(type.type(), Optional.of(type), withWaiting)))
                    .number("more_types", of.more());
        }));
    }

    static void type(JsonBytes to, TypeCounts type) {
        to.text("work_type", type.type());
        for (WorkItem.Status status : WorkItem.Status.values()) {
            to.number(StateDocuments.lower(status), type.count(status));
        }
        to.number("claimable", type.claimable())
                .number("not_yet", type.notYet())
                .number("held", type.held())
                .seconds("oldest_seconds", type.oldestMillis())
                .numberOrNull("limit", type.rule().limit())
                .flag("paused", type.rule().paused());
    }
}
