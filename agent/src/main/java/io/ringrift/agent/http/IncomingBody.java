package io.ringrift.agent.http;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.validation.Body;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The body of one request. Unless it is small, it stays in the socket until its queue admits it. A body without a
 * length counts as small until it has grown, and then as the largest that its route allows. On the server's event loop
 * only.
 */
final class IncomingBody implements BodyQueue.Sender {
    private final HttpServerRequest request;
    private final Route route;
    private final BodyLimits limits;
    private final Supplier<Duration> clock;
    private final long announced;
    private final Promise<Void> ready = Promise.promise();
    private Buffer content = Buffer.buffer();
    private Runnable leaveQueue = () -> {};
    private State state = State.SMALL;
    private boolean isWhole;

    private enum State {
        SMALL,
        WAITING,
        ADMITTED,
        OVER
    }

    IncomingBody(HttpServerRequest request, Route route, BodyLimits limits, Supplier<Duration> clock) {
        this.request = request;
        this.route = route;
        this.limits = limits;
        this.clock = clock;
        this.announced = BodyReader.announced(request);
    }

    /** The body counts against the limits until the future of {@code handler} is complete. */
    <T> Future<T> read(Function<Buffer, Future<T>> handler) {
        Future<Void> received = BodyReader.receive(request, route.body().maxBytes(), length -> "", this::append);
        if (received.failed()) {
            return received.mapEmpty();
        }
        if (announced > Body.SMALL_BYTES) {
            enterQueue(announced);
        } else {
            BodyReader.invite(request);
        }
        received.onComplete(whole -> arrived(), ready::tryFail);
        return ready.future().compose(whole -> handler.apply(content)).andThen(answered -> release());
    }

    @Override
    public void admit() {
        state = State.ADMITTED;
        if (isWhole) {
            setReading(true);
            ready.tryComplete();
            return;
        }
        if (announced > 0) {
            content = Buffer.buffer((int) announced).appendBuffer(content);
            BodyReader.invite(request);
        }
        setReading(true);
    }

    @Override
    public void refuse() {
        ready.tryFail(
                state == State.ADMITTED
                        ? new ApiException(
                                ErrorCode.OVERLOADED,
                                "The body arrived too slowly while others waited. Nothing was applied; send it again.")
                        : BodyReader.busy());
    }

    @Override
    public long receivedBytes() {
        return isWhole ? Long.MAX_VALUE : content.length();
    }

    private void append(Buffer part) {
        if (state == State.OVER) {
            return;
        }
        content.appendBuffer(part);
        if (state == State.WAITING) {
            // Vert.x resumes reading by itself when it turns to a pipelined request.
            setReading(false);
        } else if (state == State.SMALL && content.length() > Body.SMALL_BYTES) {
            enterQueue(route.body().maxBytes());
        }
    }

    private void arrived() {
        isWhole = true;
        if (state != State.WAITING) {
            ready.tryComplete();
        }
    }

    private void enterQueue(long bytes) {
        BodyQueue queue = limits.queue(route, bytes);
        BodyQueue.Ticket ticket = new BodyQueue.Ticket(this, bytes);
        leaveQueue = () -> queue.leave(ticket, clock.get());
        state = State.WAITING;
        queue.enter(ticket, clock.get());
        if (state == State.WAITING) {
            setReading(false);
        }
    }

    /** The rest of a refused body is read and dropped, so that its sender gets to read the answer. */
    private void release() {
        if (state == State.WAITING) {
            setReading(true);
        }
        state = State.OVER;
        content = Buffer.buffer(0);
        leaveQueue.run();
    }

    /** A paused request would go on to buffer another 128 KB in the heap. */
    private void setReading(boolean on) {
        ((ConnectionBase) request.connection())
                .channelHandlerContext()
                .channel()
                .config()
                .setAutoRead(on);
    }
}
