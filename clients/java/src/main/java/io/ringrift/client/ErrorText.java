package io.ringrift.client;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Makes the text of a failure, in a size and form that every agent accepts. */
final class ErrorText {
    private static final int MAX_CHARACTERS = 8_000;
    private static final String GAP = "\n[...]\n";

    private ErrorText() {}

    /** The stack trace with its causes, or only the class if the exception's own methods fail. */
    static String of(Throwable thrown) {
        return stackTrace(thrown).orElseGet(thrown.getClass()::getName);
    }

    /** Empty if the exception's own methods fail, in which case a logger would fail on it too. */
    static Optional<Throwable> ifPrintable(Throwable thrown) {
        return stackTrace(thrown).map(_ -> thrown);
    }

    private static Optional<String> stackTrace(Throwable thrown) {
        try {
            StringWriter text = new StringWriter();
            thrown.printStackTrace(new PrintWriter(text));
            return Optional.of(cut(text.toString()));
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError unprintable) {
            return Optional.empty();
        }
    }

    /** Keeps both ends of a long text, because a stack trace begins with the error and ends with its root cause. */
    static String cut(String text) {
        int half = (MAX_CHARACTERS - GAP.length()) / 2;
        String kept = text.length() <= MAX_CHARACTERS
                ? text
                : text.substring(0, half) + GAP + text.substring(text.length() - half);
        // Encoding replaces half of a surrogate pair, which is not valid in UTF-8.
        return new String(kept.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
