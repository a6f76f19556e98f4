package io.ringrift.agent.http.validation;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** What a route takes as body, and the check of it. */
public sealed interface Body {
    /** At most this many bytes, however they are sent, where a route says nothing else. */
    int MAX_BYTES = 1024 * 1024;

    /** A connection has one request at a time, so the limit on connections bounds bodies and answers of this size. */
    int SMALL_BYTES = 8 << 10;

    /** Bodies and answers of up to this size do not wait behind larger ones. */
    int MEDIUM_BYTES = 128 << 10;

    Body NONE = new None();

    /** How large it may be. */
    default int maxBytes() {
        return MAX_BYTES;
    }

    /** Whether the handler may wait for something to happen before it answers. */
    default boolean isLongPoll() {
        return false;
    }

    /** What the handler gets. @throws ApiException INVALID_REQUEST */
    Object check(MultiMap headers, Buffer content);

    /** The route takes none. Some clients send an empty document instead. */
    record None() implements Body {
        private static final Pattern EMPTY = Pattern.compile("\\s*+(null|\\{\\s*+})?\\s*+");

        @Override
        public Object check(MultiMap headers, Buffer content) {
            if (!EMPTY.matcher(content.toString()).matches()) {
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "This route takes no body. Send its parameters in the query, as in ?NAME=VALUE.");
            }
            return null;
        }
    }

    /** A JSON value of a shape. @param required false: no body stands for an object without fields */
    record Json(Shape shape, boolean required) implements Body {
        @Override
        public boolean isLongPoll() {
            return shape.isKnown("wait_seconds");
        }

        @Override
        public Object check(MultiMap headers, Buffer content) {
            if (content.length() == 0 && !required) {
                return new JsonObject();
            }
            StrictJson.checkContentType(headers);
            Object value = StrictJson.parse(content, shape::isRaw);
            shape.check(value);
            return value;
        }
    }

    /** Anything but nothing. */
    record Bytes(int maxBytes, boolean isLongPoll) implements Body {
        public Bytes(int maxBytes) {
            this(maxBytes, false);
        }

        public Bytes() {
            this(MAX_BYTES);
        }

        @Override
        public Object check(MultiMap headers, Buffer content) {
            if (content.length() == 0) {
                throw new ApiException(ErrorCode.INVALID_REQUEST, "The body is empty.");
            }
            return content;
        }
    }

    /**
     * Bytes that may exceed the heap. The handler gets them as an {@link UploadStream}.
     *
     * @param limit is asked before each body is read
     */
    record Upload(Supplier<Future<Limit>> limit) implements Body {
        /** @param advice says what to do about a body of the given length, which is too large */
        public record Limit(int maxBytes, LongFunction<String> advice) {}

        @Override
        public Object check(MultiMap headers, Buffer content) {
            throw new UnsupportedOperationException("an upload is never in one buffer");
        }
    }
}
