package io.ringrift.agent.http.message;

import io.ringrift.agent.peers.Download;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** A body that is made while it is sent: the next piece is asked for when the one before was taken. On one event loop. */
@FunctionalInterface
public interface StreamedBody {
    /** An empty one ends the body; a failure ends the connection, so that nobody takes what was sent for the whole. */
    Future<Buffer> next();

    /** Nobody will ask for the rest. */
    default void cancel() {}

    /** Passes another agent's answer on. */
    static StreamedBody of(Download answer) {
        return new StreamedBody() {
            @Override
            public Future<Buffer> next() {
                return answer.next();
            }

            @Override
            public void cancel() {
                answer.cancel();
            }
        };
    }
}
