package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Completes a work item and claims the next one in a single round trip. An item that was only claimed is started
 * first. The three commands are sent together, so they usually share a log entry.
 */
final class NextWork {
    private static final Answer NONE = new Answer.Claimed(List.of());

    private final StateApi state;

    NextWork(StateApi state) {
        this.state = state;
    }

    /** Fails as completing alone does; then nothing stays claimed. */
    Future<Reply> complete(Request request, OptionalLong epoch) {
        Promise<Void> unwanted = Promise.promise();
        request.client().get().onComplete(gone -> unwanted.tryComplete());
        Future<Answer> started = ask(StateCommands.startWork(request), epoch);
        Future<Answer> completed = ask(StateCommands.completeWork(request), epoch)
                .compose(answer -> isEarly(answer)
                        ? started.transform(over -> ask(StateCommands.completeWork(request), epoch))
                        : Future.succeededFuture(answer));
        Supplier<Future<Answer>> claim =
                () -> state.ask(asked(StateCommands.claimNext(request), epoch), Duration.ZERO, unwanted.future())
                        .map(StateDocuments::answer);
        Future<Answer> claimed = claim.get();
        // A forwarded claim can overtake the completion, and then misses work that depends on the completed item.
        return completed
                .compose(done -> claimed.compose(next -> NONE.equals(next) ? claim.get() : claimed)
                        .otherwise(NONE)
                        .map(next -> StateDocuments.completed(done, next)))
                .onFailure(refused -> unwanted.tryComplete());
    }

    /** Whether it came before the start, as can happen while the leader changes. */
    private static boolean isEarly(Answer completed) {
        return isRefusedAs("claimed", completed);
    }

    /** Whether a step was refused because the work has this status. */
    static boolean isRefusedAs(String status, Answer answer) {
        return answer instanceof Answer.Refusal refusal
                && refusal.code() == Answer.Code.WRONG_STATE
                && status.equals(refusal.details().get("status"));
    }

    private Future<Answer> ask(Command command, OptionalLong epoch) {
        return state.ask(asked(command, epoch)).map(StateDocuments::answer);
    }

    private static StateRequest asked(Command command, OptionalLong epoch) {
        return new StateRequest(Optional.empty(), epoch, command);
    }
}
