package io.ringrift.agent.api;

import static io.ringrift.agent.http.validation.Check.nodeId;
import static io.ringrift.agent.http.validation.Check.oneOf;
import static io.ringrift.agent.http.validation.Shape.optional;
import static io.ringrift.agent.http.validation.Shape.required;

import io.ringrift.agent.api.state.QueueDocuments;
import io.ringrift.agent.gateway.api.RaftApi;
import io.ringrift.agent.gateway.api.RaftApi.BackupBody;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.http.validation.UploadStream;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The table of Raft's operations. */
final class RaftRoutes {

    private final RaftApi raft;

    RaftRoutes(RaftApi raft) {
        this.raft = raft;
    }

    List<Route> table() {
        return List.of(
                new Route(
                        "GET",
                        "/raft/reach",
                        Route.Access.OPEN,
                        Body.NONE,
                        Query.NONE,
                        request -> raft.reach().map(Reply::ok)),
                new Route(
                        "GET",
                        "/raft/suspended",
                        Route.Access.STATE,
                        Body.NONE,
                        Query.NONE,
                        request -> raft.suspended().map(QueueDocuments::suspended)),
                change(
                        "/raft/transfer",
                        new Body.Json(Shape.of(optional("to", nodeId())), false),
                        request -> raft.transfer(to(request), false).map(Reply::ok)),
                change(
                        "/raft/snapshot",
                        Body.NONE,
                        request -> raft.snapshot(false).map(Reply::ok)),
                change("/raft/repair", Body.NONE, request -> raft.repair().map(Reply::ok)),
                new Route(
                        "GET",
                        "/raft/backup",
                        Route.Access.STATE,
                        Body.NONE,
                        new Query(Map.of("consistency", oneOf("linearizable", "stale")), Map.of(), true),
                        request -> raft.backup("stale".equals(request.query().get("consistency")), false)
                                .map(RaftRoutes::binary)),
                new Route(
                        "POST",
                        "/raft/restore",
                        Route.Access.CHANGE,
                        new Body.Upload(raft::uploadLimit),
                        new Query(Map.of("if_empty", oneOf("true", "false")), Map.of(), true),
                        request -> raft.restore(
                                        ((UploadStream) request.body())::read,
                                        "true".equals(request.query().get("if_empty")))
                                .map(done -> Reply.ok(new JsonObject().put("restored", true)))),
                new Route(
                        "POST",
                        "/cluster/raft",
                        Route.Access.PEER,
                        new Body.Json(
                                Shape.of(
                                        required("operation", oneOf("transfer", "snapshot", "backup")),
                                        optional("to", nodeId())),
                                true),
                        Query.ANY,
                        this::handed));
    }

    private static Route change(String path, Body body, Function<Request, Future<Reply>> handler) {
        return new Route("POST", path, Route.Access.CHANGE, body, Query.NONE, handler);
    }

    private Future<Reply> handed(Request request) {
        return switch (((JsonObject) request.body()).getString("operation")) {
            case "transfer" -> raft.transfer(to(request), true).map(Reply::ok);
            case "snapshot" -> raft.snapshot(true).map(Reply::ok);
            default -> raft.backup(false, true).map(RaftRoutes::binary);
        };
    }

    private static Optional<String> to(Request request) {
        return Optional.ofNullable(((JsonObject) request.body()).getString("to"));
    }

    private static Reply binary(BackupBody backup) {
        Map<String, String> headers =
                backup.lacking() == 0 ? Map.of() : Map.of(BackupBody.LACKING, Long.toString(backup.lacking()));
        return new Reply.Growing("application/octet-stream", headers, backup.pieces());
    }
}
