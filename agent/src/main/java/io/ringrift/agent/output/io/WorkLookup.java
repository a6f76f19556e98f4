package io.ringrift.agent.output.io;

import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Finds the work item that output belongs to. Each method fails with NOT_FOUND if there is none. */
record WorkLookup(StateApi state) {
    /** Asks the leader. Without a quorum any voter's state will do, because output is needed most in an outage. */
    Future<WorkItem> latest(String id) {
        return state.ask(request(id))
                .recover(failure -> failure instanceof ApiException refused && refused.code() == ErrorCode.NO_QUORUM
                        ? state.askStale(request(id))
                        : Future.failedFuture(failure))
                .map(WorkLookup::item);
    }

    /** Like {@link #latest}, but a stale read suffices if it shows what is expected. That costs no entry in the log. */
    Future<WorkItem> confirm(String id, Predicate<WorkItem> expected) {
        return state.askStale(request(id))
                .map(WorkLookup::item)
                .transform(stale -> stale.succeeded() && expected.test(stale.result())
                        ? Future.succeededFuture(stale.result())
                        : latest(id));
    }

    private static StateRequest request(String id) {
        return new StateRequest(Optional.empty(), OptionalLong.empty(), new Command.GetWork(id));
    }

    private static WorkItem item(byte[] encoded) {
        try {
            return switch (Answer.decode(encoded)) {
                case Answer.Work work -> work.item();
                case Answer.Refusal refusal ->
                    throw new ApiException(
                            ErrorCode.of(refusal.code()),
                            refusal.message(),
                            new JsonObject(new HashMap<>(refusal.details())));
                default -> throw new IOException("it is not a work item");
            };
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot decode the response of the replicated state", unreadable);
        }
    }
}
