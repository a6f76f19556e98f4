package io.ringrift.agent.peers;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** An answer of any size, which is taken piece by piece. On the event loop that asked. */
public final class Download {
    /**
     * How long the transfer of a backup may stand still. Users may pause for a minute. Sockets buffer megabytes, so a
     * slow reader also seems to stand still while it reads those.
     */
    public static final Duration STALL_LIMIT = Duration.ofMinutes(2);

    private final HttpClientResponse response;
    private final Runnable over;
    private Promise<Buffer> wanted = Promise.promise();
    /** How it ended; empty until then. */
    private Optional<Future<Buffer>> end = Optional.empty();

    /** @param over called once when nothing more comes */
    Download(HttpClientResponse response, Runnable over) {
        this.response = response.pause();
        this.over = over;
        response.handler(piece -> wanted.tryComplete(piece));
        response.endHandler(whole -> end(Future.succeededFuture(Buffer.buffer())));
        response.exceptionHandler(broken -> end(Future.failedFuture(broken)));
    }

    private void end(Future<Buffer> how) {
        if (end.isEmpty()) {
            end = Optional.of(how);
            how.onSuccess(wanted::tryComplete).onFailure(wanted::tryFail);
            over.run();
        }
    }

    /** HTTP's. */
    public int status() {
        return response.statusCode();
    }

    /** The headers that RingRift has defined, which are passed on with the body. */
    public Map<String, String> ownHeaders() {
        return response.headers().names().stream()
                .filter(name -> name.startsWith("Ringrift-"))
                .collect(Collectors.toMap(name -> name, response::getHeader));
    }

    /** The next bytes; none at the end. To be asked for one after the other. Fails where it was cut. */
    public Future<Buffer> next() {
        return end.orElseGet(() -> {
            wanted = Promise.promise();
            Future<Buffer> next = wanted.future();
            response.fetch(1);
            return next;
        });
    }

    /** Closes the connection, so that the other agent frees what it holds for the answer. */
    public void cancel() {
        if (end.isEmpty()) {
            response.request().reset();
            end(Future.failedFuture("the download was cancelled"));
        }
    }

    /** All that is left. @param most bytes; it fails beyond */
    public Future<Buffer> all(int most) {
        return collect(Buffer.buffer(), most);
    }

    private Future<Buffer> collect(Buffer before, int most) {
        return next().compose(piece -> {
            if (piece.length() == 0) {
                return Future.succeededFuture(before);
            }
            return before.length() + piece.length() > most
                    ? Future.failedFuture("the answer is larger than " + most + " bytes")
                    : collect(before.appendBuffer(piece), most);
        });
    }
}
