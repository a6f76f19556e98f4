package io.ringrift.agent.gateway.restore;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Repeats an operation while the leader changes. */
public final class Retries {
    private static final long PAUSE_MILLIS = 50;

    private Retries() {}

    /**
     * @param latest the {@link System#nanoTime} after which nothing is repeated
     * @param passing the errors after which it is repeated
     */
    public static <T> Future<T> until(Vertx vertx, long latest, Set<ErrorCode> passing, Supplier<Future<T>> attempt) {
        return attempt.get().recover(failure -> {
            boolean again = failure instanceof ApiException refused
                    && passing.contains(refused.code())
                    && System.nanoTime() - latest < 0;
            return again
                    ? vertx.timer(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .compose(over -> until(vertx, latest, passing, attempt))
                    : Future.failedFuture(failure);
        });
    }
}
