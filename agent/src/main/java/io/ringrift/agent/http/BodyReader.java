package io.ringrift.agent.http;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.UploadStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Receives bodies: each as large as its route allows, all within {@link BodyLimits}, and uploads one at a time. On the server's event loop only. */
final class BodyReader {
    /** After an upload has arrived, up to 768 MiB of it still go through the log, and every voter reads them. */
    private static final Duration AFTER_UPLOAD = Duration.ofMinutes(20);

    private final BodyLimits limits = new BodyLimits(Runtime.getRuntime().maxMemory());
    private final Supplier<Duration> clock;
    private final TimeLimit uploaded;
    private boolean hasUpload;

    BodyReader(Supplier<Duration> clock) {
        this.clock = clock;
        this.uploaded = new TimeLimit(AFTER_UPLOAD, clock);
    }

    /**
     * Must be called before the event loop is left, else parts of the body are missed. The future fails with TOO_LARGE as soon as that is
     * known, from the announced length already.
     */
    <T> Future<T> read(HttpServerRequest request, Route route, Function<Buffer, Future<T>> handler) {
        return new IncomingBody(request, route, limits, clock).read(handler);
    }

    /** To be called about once a second. */
    void look() {
        limits.look(clock.get());
        uploaded.look();
    }

    /**
     * Like {@link #read}, but the handler reads the body while it arrives. No other upload is taken until it is done.
     *
     * @param progress runs for each part that arrives
     */
    <T> Future<T> upload(
            HttpServerRequest request,
            Body.Upload upload,
            Runnable progress,
            Function<UploadStream, Future<T>> handler) {
        boolean busy = hasUpload;
        hasUpload = true;
        Future<Body.Upload.Limit> known = upload.limit().get();
        if (!known.isComplete()) {
            request.pause();
        }
        Context loop = Vertx.currentContext();
        Runnable resume = () -> {
            if (!request.isEnded()) {
                request.resume();
            }
        };
        UploadStream body = new UploadStream(request::pause, () -> loop.runOnContext(turn -> resume.run()));
        return known.<T>compose(limit -> {
                    Future<Void> received = busy && announced(request) <= limit.maxBytes()
                            ? Future.failedFuture(busy())
                            : receive(request, limit.maxBytes(), limit.advice(), part -> {
                                progress.run();
                                body.add(part.getBytes());
                            });
                    if (!received.failed()) {
                        invite(request);
                    }
                    resume.run();
                    return received.failed() ? received.mapEmpty() : handle(body, received, handler);
                })
                .andThen(done -> hasUpload &= busy);
    }

    /** A refusal waits for the rest of the body, because many clients read no answer while they send. */
    private <T> Future<T> handle(UploadStream body, Future<Void> received, Function<UploadStream, Future<T>> handler) {
        received.onComplete(
                whole -> body.end(), failure -> body.abort(failure instanceof ApiException known ? known : cutShort()));
        Future<T> answer = Future.succeededFuture(body).compose(handler).andThen(done -> body.abort(cutShort()));
        return received.transform(over -> uploaded.of(answer));
    }

    static Future<Void> receive(
            HttpServerRequest request, int maxBytes, LongFunction<String> advice, Consumer<Buffer> to) {
        long announced = announced(request);
        if (announced > maxBytes) {
            return Future.failedFuture(tooLarge(maxBytes, advice.apply(announced)));
        }
        if (request.response().closed()) {
            return Future.failedFuture(cutShort());
        }
        if (request.isEnded()) {
            return Future.succeededFuture();
        }
        Promise<Void> promise = Promise.promise();
        long[] length = {0};
        request.handler(part -> {
            if (promise.future().isComplete()) {
                return;
            }
            length[0] += part.length();
            if (length[0] > maxBytes) {
                promise.fail(tooLarge(maxBytes, advice.apply(length[0])));
            } else {
                to.accept(part);
            }
        });
        request.exceptionHandler(broken -> promise.tryFail(cutShort()));
        request.endHandler(end -> promise.tryComplete());
        return promise.future();
    }

    /** Tells a sender that waits for it to send the body. */
    static void invite(HttpServerRequest request) {
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    /** 0 if no length is announced. */
    static long announced(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length.strip());
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    static ApiException busy() {
        return new ApiException(
                ErrorCode.OVERLOADED, "This agent is receiving too many bodies at once; try again in a moment.");
    }

    private static ApiException cutShort() {
        return new ApiException(ErrorCode.INVALID_REQUEST, "The request body is incomplete.");
    }

    private static ApiException tooLarge(int maxBytes, String advice) {
        return new ApiException(
                ErrorCode.TOO_LARGE,
                ("The body is larger than " + maxBytes + " bytes. " + advice).strip(),
                new JsonObject().put("max_bytes", maxBytes));
    }
}
