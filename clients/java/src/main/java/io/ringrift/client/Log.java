package io.ringrift.client;

import java.lang.System.Logger.Level;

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
        if (!exiting) {
            LOGGER.log(level, message);
        } else if (level.getSeverity() >= Level.INFO.getSeverity()) {
            System.err.println(level + ": " + message);
        }
    }
}
