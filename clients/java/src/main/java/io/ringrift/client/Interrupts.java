package io.ringrift.client;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Lets a thread that has been interrupted clean up. */
final class Interrupts {
    private Interrupts() {}

    /** Waits for up to that time. The thread keeps its interrupt. */
    static void park(Duration time) {
        deferred(() -> LockSupport.parkNanos(time.toNanos()));
    }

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
