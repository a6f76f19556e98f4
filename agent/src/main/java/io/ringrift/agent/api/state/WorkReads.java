package io.ringrift.agent.api.state;

import io.ringrift.agent.http.OffLoopExecutor;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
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
     * Sends the read, and one more for the types of pending items.
     *
     * @param ask sends a read as the client wants it
     * @param askAtOnce does the same without waiting for work to end
     */
    static Future<Reply> answer(
            Command read, Function<Command, Future<byte[]>> ask, Function<Command, Future<byte[]>> askAtOnce) {
        return ask.apply(read)
                .compose(bytes -> OffLoopExecutor.given(bytes.length, () -> StateDocuments.answer(bytes))
                        .compose(answer -> types(answer, askAtOnce)
                                .compose(types -> OffLoopExecutor.given(
                                        bytes.length, () -> StateDocuments.reply(answer, types)))));
    }

    private static Future<Map<String, TypeCounts>> types(Answer answer, Function<Command, Future<byte[]>> ask) {
        List<WorkItem> items = switch (answer) {
            case Answer.Work(var item) -> List.of(item);
            case Answer.WorkPage page -> page.items();
            default -> List.of();
        };
        Set<String> names = items.stream()
                .filter(PendingReason::needsType)
                .map(WorkItem::type)
                .collect(Collectors.toCollection(TreeSet::new));
        if (names.isEmpty()) {
            return Future.succeededFuture(Map.of());
        }
        return ask.apply(new Command.CountTypes(names))
                .timeout(REASONS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .map(WorkReads::byName)
                // An older leader does not know the request.
                .otherwise(Map.of());
    }

    private static Map<String, TypeCounts> byName(byte[] encoded) {
        return StateDocuments.answer(encoded) instanceof Answer.Types counted
                ? counted.types().stream().collect(Collectors.toMap(TypeCounts::type, type -> type))
                : Map.of();
    }
}
