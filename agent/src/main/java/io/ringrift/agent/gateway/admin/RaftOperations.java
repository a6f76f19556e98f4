package io.ringrift.agent.gateway.admin;

import io.ringrift.agent.api.RaftApi;
import io.ringrift.agent.api.state.StateApi;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.gateway.Course;
import io.ringrift.agent.gateway.LeaderWaitTimeout;
import io.ringrift.agent.gateway.VoterMemoryQuery;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.StreamedBody;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.Download;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.peers.PeerTransport.Ask;
import io.ringrift.agent.ratis.LocalLog;
import io.ringrift.agent.state.Backup;
import io.ringrift.agent.state.StateMemory;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.forward.Outcome;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.StateRequest.Once;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Raft's operations: here where this node leads, else at whoever does. On the REST server's event loop only. */
public final class RaftOperations implements RaftApi {
    private static final String PATH = "/cluster/raft";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int PIECE = 512 << 10;
    private static final int MAX_DOCUMENT = 64 << 10;

    private static final long AGAIN_MILLIS = 50;

    /** How long it is asked whether a restore has ended. */
    private static final Duration RESTORING = Duration.ofMinutes(1);

    private final Vertx vertx;
    private final Supplier<AgentView> view;
    private final LocalLog log;
    private final StateApi state;
    private final PeerTransport transport;
    private final VoterMemoryQuery voters;
    private final VoterPortProbe reach;

    public RaftOperations(
            Vertx vertx, Supplier<AgentView> view, LocalLog log, StateApi state, PeerTransport transport) {
        this.vertx = vertx;
        this.view = view;
        this.log = log;
        this.state = state;
        this.transport = transport;
        this.voters = new VoterMemoryQuery(view, transport);
        this.reach = new VoterPortProbe(vertx, view);
    }

    @Override
    public Future<JsonObject> reach() {
        return reach.ask();
    }

    @Override
    public Future<JsonObject> transfer(Optional<String> to, boolean handed) {
        return atLeader(
                handed,
                () -> here(log.handOver(to, successor())).map(leader -> new JsonObject().put("leader", leader)),
                leader -> document(
                        leader, new JsonObject().put("operation", "transfer").put("to", to.orElse(null))));
    }

    private Optional<String> successor() {
        return view.get().raft().peer().flatMap(AgentView.RaftPeer::successor);
    }

    @Override
    public Future<JsonObject> snapshot(boolean handed) {
        boolean peerHere = view.get()
                .raft()
                .peer()
                .filter(peer -> peer.appliedIndex().isPresent())
                .isPresent();
        Supplier<Future<JsonObject>> local = () -> here(log.snapshot())
                .map(index ->
                        new JsonObject().put("node_id", view.get().nodeId()).put("index", index));
        return peerHere
                ? local.get()
                : atLeader(handed, local, leader -> document(leader, new JsonObject().put("operation", "snapshot")));
    }

    @Override
    public Future<StreamedBody> backup(boolean stale, boolean handed) {
        if (stale) {
            return dump();
        }
        // What was acknowledged before is applied here once an entry of now is.
        return atLeader(
                handed,
                () -> here(log.submit(
                                List.of(StateRequest.of(new Command.CountWork()).encode())))
                        .compose(outcomes -> switch (outcomes.getFirst()) {
                            case Outcome.Answered _ -> dump();
                            case Outcome.Failed failed -> Future.failedFuture(error(failed.exception()));
                        }),
                leader ->
                        ask(leader, new JsonObject().put("operation", "backup")).map(answer -> answer::next));
    }

    /** On a worker's threads: there may be much to compress. */
    private Future<StreamedBody> dump() {
        return vertx.executeBlocking(() -> log.readLocal(Backup::of))
                .<StreamedBody>map(backup -> () -> vertx.executeBlocking(() -> Buffer.buffer(backup.next())))
                .recover(failure -> Future.failedFuture(noQuorum(failure.getMessage())));
    }

    @Override
    public Future<Void> restore(Buffer backup) {
        int most = StateMemory.largestBackupBytes(Runtime.getRuntime().maxMemory());
        return vertx.executeBlocking(() -> Backup.check(source(backup), backup.length(), most))
                .recover(damaged -> Future.failedFuture(new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "This is no backup, a damaged one or one of more than this agent has memory for: "
                                + (damaged instanceof EOFException ? "it ends too early" : damaged.getMessage())
                                + ". Nothing was changed.")))
                .compose(needs -> restore(needs, backup));
    }

    private Future<Void> restore(Backup.Needs needs, Buffer backup) {
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        // While a restore is under way the limit is not lowered again, so it is raised behind an empty first piece.
        Future<Integer> begun = needs.isBeyondUsualLimit()
                ? hand(needs.piece(id, 0, false, new byte[0]))
                        .compose(taken -> makeRoom(needs))
                        .map(1)
                : Future.succeededFuture(0);
        return begun.compose(first -> restore(needs, id, backup, 0, first)).onFailure(cut -> forgetPieces());
    }

    /** Has the voters agree on what the one with the least memory has room for. */
    private Future<Void> makeRoom(Backup.Needs needs) {
        return voters.ask()
                .recover(away -> Future.failedFuture(new ApiException(
                        ErrorCode.NO_QUORUM,
                        "This backup is so large that every voter has to say whether it has the memory: "
                                + away.getMessage() + ". Nothing was changed.")))
                .compose(rooms -> {
                    long least = Collections.min(rooms);
                    return needs.fits(least)
                            ? hand(new Command.LimitState(least))
                            : Future.failedFuture(new ApiException(
                                    ErrorCode.LIMIT_EXCEEDED,
                                    "The voter with the least memory has room for a state of " + least
                                            + " bytes, and this backup takes more. Give the voters more memory (-Xmx),"
                                            + " all of them. Nothing was changed."));
                });
    }

    private static Source source(Buffer content) {
        int[] at = {0};
        return (to, from, length) -> {
            int count = Math.min(length, content.length() - at[0]);
            content.getBytes(at[0], at[0] + count, to, from);
            at[0] += count;
            return count == 0 && length > 0 ? -1 : count;
        };
    }

    /** One piece after the other: the last one replaces everything. */
    private Future<Void> restore(Backup.Needs needs, long id, Buffer backup, int from, int piece) {
        Promise<Void> restored = Promise.promise();
        restore(needs, id, backup, from, piece, restored);
        return restored.future();
    }

    /** Tells {@code restored} itself: a future in a future for each of a thousand pieces would end deeper than a thread's stack. */
    private void restore(Backup.Needs needs, long id, Buffer backup, int from, int piece, Promise<Void> restored) {
        int to = Math.min(backup.length(), from + PIECE);
        boolean last = to == backup.length();
        Command next = needs.piece(id, piece, last, backup.getBytes(from, to));
        (last ? end(id, next) : hand(next)).onFailure(restored::fail).onSuccess(taken -> {
            if (last) {
                restored.complete();
            } else {
                restore(needs, id, backup, to, piece + 1, restored);
            }
        });
    }

    /**
     * The last piece has every voter replace all that it holds, which can take the leader its lead, and longer than anybody waits for an answer: it is sent again
     * under the same key until one comes.
     */
    private Future<Void> end(long id, Command piece) {
        Once key = new Once.Key("restore-" + id, false);
        StateRequest request = new StateRequest(Optional.of(key), OptionalLong.empty(), piece);
        return until(
                System.nanoTime() + RESTORING.toNanos(),
                Set.of(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.NO_QUORUM),
                () -> hand(request));
    }

    private Future<Void> hand(Command command) {
        return hand(StateRequest.of(command));
    }

    private Future<Void> hand(StateRequest request) {
        return state.ask(request)
                .compose(answer ->
                        refusal(answer).<Future<Void>>map(Future::failedFuture).orElseGet(Future::succeededFuture));
    }

    /** Else the voters would keep what came so far until somebody restores again. */
    private void forgetPieces() {
        state.ask(StateRequest.of(Command.endOfRestore()));
    }

    private static Optional<ApiException> refusal(byte[] answer) {
        try {
            return Answer.decode(answer) instanceof Answer.Refusal refused
                    ? Optional.of(new ApiException(
                            ErrorCode.of(refused.code()), refused.message() + " The state is as it was."))
                    : Optional.empty();
        } catch (IOException unreadable) {
            throw new IllegalStateException("the log's answer cannot be read", unreadable);
        }
    }

    private <T> Future<T> atLeader(boolean handed, Supplier<Future<T>> local, Function<Address, Future<T>> there) {
        Supplier<Future<T>> attempt = () -> attempt(handed, local, there);
        // Whoever handed it over tries again, and may find another leader.
        return handed
                ? attempt.get()
                : until(System.nanoTime() + LeaderWaitTimeout.LONGEST.toNanos(), Set.of(ErrorCode.NO_QUORUM), attempt);
    }

    private <T> Future<T> until(long latest, Set<ErrorCode> passing, Supplier<Future<T>> attempt) {
        return attempt.get().recover(failure -> {
            boolean again = failure instanceof ApiException refused
                    && passing.contains(refused.code())
                    && System.nanoTime() - latest < 0;
            return again
                    ? vertx.timer(AGAIN_MILLIS, TimeUnit.MILLISECONDS).compose(over -> until(latest, passing, attempt))
                    : Future.failedFuture(failure);
        });
    }

    private <T> Future<T> attempt(boolean handed, Supplier<Future<T>> local, Function<Address, Future<T>> there) {
        return switch (Course.of(view.get(), log.mayAct())) {
            case Course.Here() -> local.get();
            case Course.There(Address to) ->
                handed ? Future.failedFuture(noQuorum("this node does not lead.")) : there.apply(to);
            case Course.Nowhere(String why) -> Future.failedFuture(noQuorum(why));
            case Course.Off(String why) ->
                Future.failedFuture(new ApiException(ErrorCode.RAFT_DISABLED, why + " Nothing was done."));
        };
    }

    private Future<JsonObject> document(Address leader, JsonObject message) {
        return ask(leader, message).compose(answer -> answer.all(MAX_DOCUMENT)).map(Buffer::toJsonObject);
    }

    private Future<Download> ask(Address to, JsonObject message) {
        return transport
                .download(to, Ask.post(PATH, "application/json", message.toBuffer()), TIMEOUT)
                .recover(failure -> Future.failedFuture(new ApiException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "The leader at " + to + " did not answer; it may have done what was asked for.")))
                .compose(answer -> answer.status() == 200
                        ? Future.succeededFuture(answer)
                        : answer.all(MAX_DOCUMENT).compose(said -> Future.failedFuture(error(said))));
    }

    /** The leader's own words. */
    private static ApiException error(Buffer body) {
        try {
            JsonObject said = body.toJsonObject();
            return new ApiException(ErrorCode.valueOf(said.getString("code")), said.getString("error"));
        } catch (DecodeException | IllegalArgumentException | NullPointerException | ClassCastException noError) {
            return noQuorum("the leader does not take this agent's requests.");
        }
    }

    /** On this event loop, and with an error that clients understand. */
    private <T> Future<T> here(CompletionStage<T> stage) {
        return Future.fromCompletionStage(stage, vertx.getOrCreateContext())
                .recover(failure -> Future.failedFuture(error(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure)));
    }

    private static ApiException error(Throwable failure) {
        return switch (failure) {
            case IllegalArgumentException wrong -> new ApiException(ErrorCode.INVALID_REQUEST, wrong.getMessage());
            case StateLogException known
            when known.kind() == StateLogException.Kind.OUTCOME_UNKNOWN ->
                new ApiException(ErrorCode.OUTCOME_UNKNOWN, known.getMessage());
            default -> new ApiException(ErrorCode.NO_QUORUM, failure.getMessage());
        };
    }

    private static ApiException noQuorum(String why) {
        return new ApiException(ErrorCode.NO_QUORUM, "Raft has no quorum: " + why + " Nothing was done.");
    }
}
