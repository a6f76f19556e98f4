package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.util.Optional;

/** The log of workers, leaders and locks. */
final class Log {
    private static final System.Logger LOGGER = System.getLogger("io.ringrift.client");

    private static volatile boolean exiting;

    private Log() {}

    /** Logging frameworks close their handlers in shutdown hooks of their own, so later lines go to standard error. */
    static void jvmIsExiting() {
        exiting = true;
    }

    static void write(Level level, String message) {
        write(level, message, Optional.empty());
    }

    /** Logs an exception of the user's code as an error. */
    static void threw(String what, Throwable thrown) {
        String summary = ErrorText.of(thrown).lines().findFirst().orElse("");
        write(Level.ERROR, what + " threw an exception: " + summary, ErrorText.ifPrintable(thrown));
    }

    /** Error trackers take the stack trace from the exception, and group events by it. */
    static void write(Level level, String message, Optional<Throwable> cause) {
        if (!exiting) {
            LOGGER.log(level, message, cause.orElse(null));
        } else if (level.getSeverity() >= Level.INFO.getSeverity()) {
            System.err.println(level + ": " + message
                    + cause.map(thrown -> "\n" + ErrorText.of(thrown)).orElse(""));
        }
    }
}
