package io.ringrift.agent.peers;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClosedException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Recognizes a closed port behind a proxy, such as Istio's ztunnel. A proxy accepts every connection, and closes it if
 * its target refuses. For a silent target it keeps the connection open, so the request times out as it would without it.
 */
public final class ClosedConnection {
    private ClosedConnection() {}

    /** Whether a connection was made, and the other side ended it without an answer. */
    public static boolean isCauseOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof HttpClosedException
                        || cause instanceof ClosedChannelException
                        || isReset(cause));
    }

    /**
     * Sends a request, and repeats it once if its connection is closed. One closed connection proves nothing: it may
     * have been an idle one, or the proxy may just have given up on a silent host.
     */
    public static <T> Future<T> retryOnce(Supplier<Future<T>> request) {
        return request.get().recover(failure -> isCauseOf(failure) ? request.get() : Future.failedFuture(failure));
    }

    /** Whether a failure of {@link #retryOnce} says that the host is there, but nobody listens. */
    public static boolean isRefusal(Throwable failure) {
        return PeerTransport.isRefused(failure) || isCauseOf(failure);
    }

    /** Java has no exception types for ECONNRESET and EPIPE. */
    private static boolean isReset(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return cause instanceof IOException
                && (message.contains("Connection reset") || message.contains("Broken pipe"));
    }
}
