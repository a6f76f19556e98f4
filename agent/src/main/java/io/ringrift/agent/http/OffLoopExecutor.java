package io.ringrift.agent.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;

/** Reads and writes large documents beside the event loop: a batch of work takes 20 ms, for which probes would have to wait. */
public final class OffLoopExecutor {
    private static final int LARGE = 64 * 1024;

    private OffLoopExecutor() {}

    /**
     * Does at once what is small. On an event loop only, which the result comes back to.
     *
     * @param bytes of the document
     */
    public static <T> Future<T> given(int bytes, Callable<T> work) {
        if (bytes >= LARGE) {
            return Vertx.currentContext().executeBlocking(work, false);
        }
        try {
            return Future.succeededFuture(work.call());
        } catch (Exception e) {
            return Future.failedFuture(e);
        }
    }
}
