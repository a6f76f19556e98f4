package io.ringrift.agent.api.state;

import io.ringrift.agent.http.OffLoopExecutor;
import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Explanation;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Answers reads of work, and adds to each pending item why it is pending. */
final class WorkReads {
    /** The reasons are an extra; a leader that has just gone must not hold up the items themselves. */
    private static final long REASONS_TIMEOUT_MILLIS = 2_000;

    private WorkReads() {}

    /**
     * Sends the read, and two more to explain the pending items.
     *
     * @param work writes an item
     * @param ask sends a read as the client wants it
     * @param askAtOnce does the same without waiting for work to end
     */
    static Future<Reply> answer(
            Command read,
            JsonBytes.Members<WorkItem> work,
            Function<Command, Future<byte[]>> ask,
            Function<Command, Future<byte[]>> askAtOnce) {
        return ask.apply(read)
                .compose(bytes -> OffLoopExecutor.given(bytes.length, () -> StateDocuments.answer(bytes))
                        .compose(answer -> withReasons(answer, work, askAtOnce)
                                .compose(explained -> OffLoopExecutor.given(
                                        bytes.length, () -> StateDocuments.reply(answer, explained)))));
    }

    /** Adds to counts how many of each type's items wait for room. Those are among the items that cannot be claimed yet. */
    static Future<Reply> withWaiting(Answer.Types types, Function<Command, Future<byte[]>> ask) {
        Future<Map<String, Long>> waiting = types.types().stream().anyMatch(type -> type.notYet() > 0)
                ? extra(ask.apply(new RoomCommands.CountWaiting()), WorkReads::waitingByType)
                : Future.succeededFuture(Map.of());
        return waiting.map(byType -> QueueDocuments.types(types, byType));
    }

    private static Map<String, Long> waitingByType(Answer answer) {
        return answer instanceof Answer.Waiting(var types)
                ? types.stream()
                        .collect(Collectors.toMap(RoomCommands.WaitingType::type, RoomCommands.WaitingType::items))
                : Map.of();
    }

    private static Future<JsonBytes.Members<WorkItem>> withReasons(
            Answer answer, JsonBytes.Members<WorkItem> work, Function<Command, Future<byte[]>> ask) {
        List<WorkItem> claimable =
                items(answer).stream().filter(PendingReason::needsType).toList();
        if (claimable.isEmpty()) {
            return Future.succeededFuture(withReasons(work, Map.of(), Map.of()));
        }
        Set<String> names = claimable.stream().map(WorkItem::type).collect(Collectors.toCollection(TreeSet::new));
        Future<Map<String, TypeCounts>> types = extra(ask.apply(new Command.CountTypes(names)), WorkReads::byName);
        Future<Map<String, Obstacle>> obstacles = extra(
                ask.apply(new QueueCommands.Explain(
                        claimable.stream().map(WorkItem::id).toList())),
                WorkReads::byId);
        return Future.all(types, obstacles).map(both -> withReasons(work, types.result(), obstacles.result()));
    }

    private static JsonBytes.Members<WorkItem> withReasons(
            JsonBytes.Members<WorkItem> work, Map<String, TypeCounts> types, Map<String, Obstacle> obstacles) {
        return (to, item) -> {
            work.write(to, item);
            PendingReason.of(item, types, obstacles)
                    .ifPresent(reason ->
                            to.text("pending_reason", reason.token()).text("pending_message", reason.message()));
        };
    }

    private static List<WorkItem> items(Answer answer) {
        return switch (answer) {
            case Answer.Work(var item) -> List.of(item);
            case Answer.WorkPage page -> page.items();
            case QueueAnswers.Found page -> page.items();
            default -> List.of();
        };
    }

    private static <T> Future<Map<String, T>> extra(Future<byte[]> answer, Function<Answer, Map<String, T>> read) {
        return answer.timeout(REASONS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .map(StateDocuments::answer)
                .map(read)
                // The items are worth showing without their reasons.
                .otherwise(Map.of());
    }

    private static Map<String, TypeCounts> byName(Answer answer) {
        return answer instanceof Answer.Types counted
                ? counted.types().stream().collect(Collectors.toMap(TypeCounts::type, type -> type))
                : Map.of();
    }

    private static Map<String, Obstacle> byId(Answer answer) {
        return answer instanceof QueueAnswers.Explained(var items)
                ? items.stream().collect(Collectors.toMap(Explanation::id, Explanation::obstacle))
                : Map.of();
    }
}
