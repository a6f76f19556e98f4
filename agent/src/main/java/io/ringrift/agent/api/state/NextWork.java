package io.ringrift.agent.api.state;

import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Completes a work item and claims the next one in a single round trip. An item that was only claimed is started
 * first. The three commands are sent together, so they usually share a log entry.
 */
final class NextWork {
    static final Answer.Claimed NONE = new Answer.Claimed(List.of());

    private final StateApi state;

    NextWork(StateApi state) {
        this.state = state;
    }

    /** Fails as completing alone does; then nothing stays claimed. */
    Future<Reply> complete(Request request, OptionalLong epoch) {
        refuseKey(request, "if next_types is given");
        Promise<Void> unwanted = unwanted(request);
        Future<Answer> completed = finish(StateCommands.completeWork(request), StateCommands.body(request), epoch);
        return claimAfter(completed, StateCommands.claimNext(request), epoch, unwanted.future())
                .map(next -> StateDocuments.completed(completed.result(), next))
                .onFailure(refused -> unwanted.tryComplete());
    }

    /** One key cannot stand for several commands. */
    static void refuseKey(Request request, String where) {
        if (request.headers().contains(RouteBuilder.ONCE)) {
            Problems.refuse(
                    "header",
                    Map.of(RouteBuilder.ONCE, "must be left out " + where + ": attempt makes a retry harmless"));
        }
    }

    /** What was claimed goes back if this ends. It ends by itself if the client does not get the answer. */
    static Promise<Void> unwanted(Request request) {
        Promise<Void> unwanted = Promise.promise();
        request.client().get().onComplete(gone -> unwanted.tryComplete());
        return unwanted;
    }

    /** Starts and completes an item. Returns the answer to the completion. */
    Future<Answer> finish(Command.CompleteWork complete, JsonObject report, OptionalLong epoch) {
        StateRequest end =
                new StateRequest(Optional.empty(), epoch, complete, StateCommands.submission(complete.id(), report));
        Future<Answer> started =
                ask(end.with(new Command.StartWork(complete.id(), complete.node(), complete.attempt())));
        return ask(end).compose(answer ->
                isEarly(answer) ? started.transform(over -> ask(end)) : Future.succeededFuture(answer));
    }

    /** Sends the claim at once, and ends after both. It fails only if {@code completed} does. */
    Future<Answer.Claimed> claimAfter(Future<?> completed, Command command, OptionalLong epoch, Future<Void> unwanted) {
        Supplier<Future<Answer>> claim =
                () -> state.ask(new StateRequest(Optional.empty(), epoch, command), Duration.ZERO, unwanted)
                        .map(StateDocuments::answer);
        Future<Answer> claimed = claim.get();
        return completed.compose(done -> {
            // A claim that overtook the completion has missed the work that depends on the completed item.
            boolean missed = claimed.succeeded() && NONE.equals(claimed.result());
            return (missed ? claim.get() : claimed)
                    .otherwise(NONE)
                    .map(answer -> answer instanceof Answer.Claimed items ? items : NONE);
        });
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

    private Future<Answer> ask(StateRequest request) {
        return state.ask(request).map(StateDocuments::answer);
    }
}
