package io.ringrift.agent.http;

import io.ringrift.agent.http.connections.ConnectionGuard;
import io.ringrift.agent.http.connections.ConnectionTable.Phase;
import io.ringrift.agent.http.message.StreamedBody;
import io.ringrift.agent.peers.Download;
import io.ringrift.agent.telemetry.RateLimitedLog;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeoutException;

/** Sends one answer piece by piece, for as long as it makes progress. On the server's event loop only. */
final class StreamedAnswer {
    private static final String CLOSED = "the client closed the connection";

    private final Exchange exchange;
    private final StreamedBody body;
    private final ConnectionGuard guard;
    private final TimeLimit stalls;
    private final RateLimitedLog log;
    private long sentBytes;
    private boolean isOver;

    /** @param stalls limits the wait for each piece, and for the client to take it */
    StreamedAnswer(Exchange exchange, StreamedBody body, ConnectionGuard guard, TimeLimit stalls, RateLimitedLog log) {
        this.exchange = exchange;
        this.body = body;
        this.guard = guard;
        this.stalls = stalls;
        this.log = log;
    }

    void start() {
        guard.phase(exchange.connection(), Phase.STREAMING);
        exchange.client().onSuccess(gone -> cut(Level.INFO, CLOSED));
        sendNext();
    }

    private void sendNext() {
        stalls.of(body.next())
                .onComplete(this::send, failure -> cut(Level.WARNING, "its source failed: " + failure.getMessage()));
    }

    private void send(Buffer piece) {
        if (isOver) {
            return;
        }
        HttpServerResponse response = exchange.request().response();
        Future<Void> written = piece.length() == 0 ? response.end() : response.write(piece);
        stalls.of(written).onComplete(taken -> sent(piece.length()), this::notTaken);
    }

    private void sent(int bytes) {
        sentBytes += bytes;
        if (bytes > 0) {
            sendNext();
        } else {
            isOver = true;
            guard.phase(exchange.connection(), Phase.IDLE);
        }
    }

    private void notTaken(Throwable failure) {
        if (failure instanceof TimeoutException) {
            cut(Level.WARNING, "the client read too little in " + Download.STALL_LIMIT.toSeconds() + " s");
        } else {
            cut(Level.INFO, CLOSED);
        }
    }

    /** The last chunk is not sent, so the client knows that the answer is incomplete. */
    private void cut(Level level, String why) {
        if (isOver) {
            return;
        }
        isOver = true;
        log.log(
                level,
                level.name(),
                () -> "The download of " + exchange.template() + " by "
                        + exchange.connection().remoteAddress().hostAddress() + " was cut off after " + sentBytes
                        + " bytes, because " + why);
        body.cancel();
        guard.abort(exchange.connection());
    }
}
