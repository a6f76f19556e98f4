package io.ringrift.agent.http;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.validation.Body;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Receives bodies: each as large as its route allows, all within {@link BodyLimits}, and uploads one at a time. On the server's event loop only. */
final class BodyReader {
    private static final int PART = 64 << 10;

    private final BodyLimits limits = new BodyLimits(Runtime.getRuntime().maxMemory());
    private final Supplier<Duration> clock;
    private boolean hasUpload;

    BodyReader(Supplier<Duration> clock) {
        this.clock = clock;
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
    }

    /** Like {@link #read}. No other upload is taken until the future of {@code handler} is complete. */
    <T> Future<T> upload(HttpServerRequest request, Body.Upload upload, Function<Body.Parts, Future<T>> handler) {
        boolean busy = hasUpload;
        hasUpload = true;
        Queue<byte[]> parts = new ArrayDeque<>();
        ByteArrayOutputStream last = new ByteArrayOutputStream();
        Consumer<Buffer> collect = part -> {
            last.writeBytes(part.getBytes());
            if (last.size() >= PART) {
                parts.add(last.toByteArray());
                last.reset();
            }
        };
        Future<Body.Upload.Limit> known = upload.limit().get();
        if (!known.isComplete()) {
            request.pause();
        }
        return known.compose(limit -> {
                    Future<Void> received = busy && announced(request) <= limit.maxBytes()
                            ? Future.failedFuture(busy())
                            : receive(request, limit.maxBytes(), limit.advice(), collect);
                    if (!received.failed()) {
                        invite(request);
                    }
                    if (!request.isEnded()) {
                        request.resume();
                    }
                    return received;
                })
                .onFailure(refused -> parts.clear())
                .compose(whole -> {
                    if (parts.isEmpty() && last.size() == 0) {
                        throw new ApiException(ErrorCode.INVALID_REQUEST, "The body is empty.");
                    }
                    parts.add(last.toByteArray());
                    return handler.apply(new Body.Parts(parts));
                })
                .andThen(done -> hasUpload &= busy);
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
