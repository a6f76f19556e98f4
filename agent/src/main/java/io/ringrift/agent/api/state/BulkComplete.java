package io.ringrift.agent.api.state;

import static io.ringrift.agent.api.state.RouteBuilder.ID;
import static io.ringrift.agent.http.validation.Check.anything;
import static io.ringrift.agent.http.validation.Check.nodeId;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.texts;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Completes several work items and claims as many new ones in one round trip, for workers whose items are short. */
final class BulkComplete {
    /** The log answers each command with the whole item, so a batch must be small enough for large items. */
    private static final int MAX_ITEMS = 32;

    private final RouteBuilder routes;

    private record Rejection(String id, ApiException error) {}

    BulkComplete(RouteBuilder routes) {
        this.routes = routes;
    }

    Route route() {
        Shape report = Shape.of(
                required("work_id", text(ID)),
                required("node_id", nodeId()),
                required("attempt", WorkRoutes.ATTEMPT),
                WorkRoutes.SUBMISSION,
                optional("result", anything()),
                optional("next_types", texts(1, 100, ID)));
        return RouteBuilder.change("/work-bulk/complete", report.orMany(), Map.of(), this::complete);
    }

    private Future<Reply> complete(Request request) {
        NextWork next = new NextWork(routes.stateFor(request));
        List<JsonObject> reports = reports(request);
        List<Command.ClaimWork> claims = claims(reports);
        OptionalLong epoch = RouteBuilder.epoch(request);
        Promise<Void> unwanted = NextWork.unwanted(request);
        List<Future<Answer>> answers = reports.stream()
                .map(report -> next.finish(command(report), report, epoch))
                .toList();
        Future<?> completed = allOf(answers);
        Future<Answer.Claimed> claimed = claims.isEmpty()
                ? completed.map(NextWork.NONE)
                : next.claimAfter(completed, merged(claims), epoch, unwanted.future());
        return claimed.map(items -> reply(rejections(reports, answers), items))
                .onFailure(failed -> unwanted.tryComplete());
    }

    /** Each report is a command of its own, and a 503 promises that nothing was applied. */
    static Future<?> allOf(List<Future<Answer>> answers) {
        return Future.join(answers).recover(failure -> {
            boolean isPartial =
                    isUnavailable(failure) && !answers.stream().allMatch(answer -> isUnavailable(answer.cause()));
            return Future.failedFuture(
                    isPartial
                            ? new ApiException(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "Only some of the items may be completed. Send the request again.")
                            : failure);
        });
    }

    private static boolean isUnavailable(Throwable failure) {
        return failure instanceof ApiException error && error.code().status() == 503;
    }

    private static List<JsonObject> reports(Request request) {
        NextWork.refuseKey(request, "here");
        List<JsonObject> reports = request.body() instanceof JsonArray many
                ? many.stream().map(JsonObject.class::cast).toList()
                : List.of(StateCommands.body(request));
        if (reports.size() > MAX_ITEMS) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "The list has " + reports.size() + " items, and " + MAX_ITEMS
                            + " are allowed. Send several requests.");
        }
        return reports;
    }

    private static Command.CompleteWork command(JsonObject report) {
        return new Command.CompleteWork(
                report.getString("work_id"),
                report.getString("node_id"),
                OptionalInt.of(report.getInteger("attempt")),
                StateCommands.result(report));
    }

    private static List<Command.ClaimWork> claims(List<JsonObject> reports) {
        List<Command.ClaimWork> claims = reports.stream()
                .filter(report -> report.getValue("next_types") != null)
                .map(report -> new Command.ClaimWork(
                        report.getString("node_id"), StateCommands.sorted(report.getJsonArray("next_types")), 1))
                .toList();
        if (claims.stream().distinct().count() > 1) {
            Problems.refuse(
                    "field", Map.of("next_types", "must be the same, and for the same node_id, wherever it is given"));
        }
        return claims;
    }

    private static Command merged(List<Command.ClaimWork> same) {
        return new Command.ClaimWork(same.getFirst().node(), same.getFirst().types(), same.size());
    }

    private static List<Rejection> rejections(List<JsonObject> reports, List<Future<Answer>> answers) {
        List<Rejection> rejections = new ArrayList<>();
        for (int i = 0; i < reports.size(); i++) {
            if (answers.get(i).result() instanceof Answer.Refusal refusal) {
                ApiException error = StateDocuments.exception(refusal);
                if (error.code() == ErrorCode.STALE_EPOCH) {
                    throw error;
                }
                rejections.add(new Rejection(reports.get(i).getString("work_id"), error));
            }
        }
        return rejections;
    }

    private static Reply reply(List<Rejection> rejections, Answer.Claimed claimed) {
        return new Reply.Document(
                200,
                Reply.JSON,
                JsonBytes.object(
                        claimed.items(),
                        (to, items) -> to.many("refused", rejections, BulkComplete::rejection)
                                .many("next", items, WorkDocuments.of(claimed))));
    }

    private static void rejection(JsonBytes to, Rejection rejection) {
        to.text("work_id", rejection.id())
                .text("code", rejection.error().code().name())
                .text("message", rejection.error().getMessage());
    }
}
