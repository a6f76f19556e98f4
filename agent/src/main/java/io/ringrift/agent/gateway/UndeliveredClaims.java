package io.ringrift.agent.gateway;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives back what was claimed for clients that do not know of it, however long it takes until somebody leads. On one event loop only. */
final class UndeliveredClaims {
    private static final Set<ErrorCode> FOR_NOW =
            Set.of(ErrorCode.NO_QUORUM, ErrorCode.OUTCOME_UNKNOWN, ErrorCode.OVERLOADED, ErrorCode.UPGRADE_PENDING);
    private static final long AGAIN_MILLIS = 500;

    /** The leaders remember an agent's requests for longer. */
    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final Vertx vertx;
    private final Supplier<Duration> clock;
    private final Function<StateRequest, Future<byte[]>> ask;

    /** @param ask brings a request to the leader as it is */
    UndeliveredClaims(Vertx vertx, Supplier<Duration> clock, Function<StateRequest, Future<byte[]>> ask) {
        this.vertx = vertx;
        this.clock = clock;
        this.ask = ask;
    }

    /** What this node was given with these claims. */
    void giveBack(String node, List<WorkItem> items) {
        items.forEach(
                item -> insist(StateRequest.of(new Command.ReturnWork(item.id(), node, item.attempt())), latest()));
    }

    /**
     * Finds out what came of a claim whose client was told that nobody knows.
     *
     * @param claim with its number: it has the answer of the first time
     * @return ends when that is known, or was given up
     */
    Future<Void> find(StateRequest claim, String node) {
        return insist(claim, latest())
                .onSuccess(answer -> giveBack(node, Receiver.claimed(answer)))
                .otherwiseEmpty()
                .mapEmpty();
    }

    private Duration latest() {
        return clock.get().plus(LONGEST);
    }

    private Future<byte[]> insist(StateRequest request, Duration latest) {
        return ask.apply(request).recover(failure -> {
            boolean again = failure instanceof ApiException refused
                    && FOR_NOW.contains(refused.code())
                    && clock.get().compareTo(latest) < 0;
            return again
                    ? vertx.timer(AGAIN_MILLIS, TimeUnit.MILLISECONDS).compose(over -> insist(request, latest))
                    : Future.failedFuture(failure);
        });
    }
}
