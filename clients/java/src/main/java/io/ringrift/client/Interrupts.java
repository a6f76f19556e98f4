package io.ringrift.client;

/** Lets a thread that has been interrupted clean up. */
final class Interrupts {
    private Interrupts() {}

    /** Runs the action in spite of an earlier interrupt, which the thread keeps. */
    static void deferred(Runnable action) {
        boolean interrupted = Thread.interrupted();
        try {
            action.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
