package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replicated state whose leaders come and go. */
class UndeliveredClaimsTest {
    private final Vertx vertx = Vertx.vertx();
    private final ReplicatedState state = new ReplicatedState();
    private final Queue<ErrorCode> trouble = new ArrayDeque<>();
    private final UndeliveredClaims untaken =
            new UndeliveredClaims(vertx, () -> Duration.ofNanos(System.nanoTime()), this::ask);
    private final StateRequest claim = new StateRequest(
            Optional.of(new StateRequest.Once.Attempt("agent", 1, 1)),
            OptionalLong.empty(),
            new Command.ClaimWork("n1", Set.of(), 1));

    private synchronized byte[] apply(StateRequest request) {
        return state.apply(ReplicatedState.batch(0, 1, List.of(request.encode())))
                .results()
                .getFirst();
    }

    private Future<byte[]> ask(StateRequest request) {
        ErrorCode code = trouble.poll();
        if (code == ErrorCode.NO_QUORUM || code == ErrorCode.UPGRADE_PENDING) {
            return Future.failedFuture(new ApiException(code, "nobody leads"));
        }
        byte[] answer = apply(request);
        return code == null
                ? Future.succeededFuture(answer)
                : Future.failedFuture(new ApiException(code, "the answer was lost"));
    }

    private synchronized boolean isPending() {
        return state.work().pending(Set.of()) > 0;
    }

    @BeforeEach
    void add() {
        apply(StateRequest.of(new Command.AddWork(
                List.of(new Command.NewWork(Optional.empty(), "t", new byte[] {'1'}, 50, 3, 60_000)))));
    }

    @AfterEach
    void end() {
        vertx.close().await();
    }

    @Test
    void itGoesBackThoughNobodyLeadsForAWhile() {
        byte[] answer = apply(claim);
        assertThat(isPending()).isFalse();
        trouble.addAll(List.of(ErrorCode.NO_QUORUM, ErrorCode.OUTCOME_UNKNOWN));
        untaken.giveBack("n1", Receiver.claimed(answer));
        await().until(() -> trouble.isEmpty() && isPending());
    }

    @Test
    void itGoesBackOnceAnAbsentVoterHasToldItsVersion() {
        byte[] answer = apply(claim);
        trouble.add(ErrorCode.UPGRADE_PENDING);
        untaken.giveBack("n1", Receiver.claimed(answer));
        await().until(() -> trouble.isEmpty() && isPending());
    }

    @Test
    void aClaimWhoseAnswerWasLostIsFoundAndGoesBack() {
        apply(claim);
        trouble.add(ErrorCode.NO_QUORUM);
        Future<Void> found = untaken.find(claim, "n1");
        await().until(() -> found.succeeded() && isPending());
    }
}
