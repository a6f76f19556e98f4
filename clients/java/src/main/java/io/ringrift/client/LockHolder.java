package io.ringrift.client;

import java.time.Duration;

/** The thread that took a lock. It is interrupted at a loss, unless the program handles that itself. Thread-safe. */
final class LockHolder {
    private static final Duration TIME_TO_NOTICE = Duration.ofSeconds(1);

    private final Thread thread = Thread.currentThread();
    private boolean checks;
    private boolean spared;
    private boolean interrupted;

    boolean isCurrentThread() {
        return thread.equals(Thread.currentThread());
    }

    /** The program has asked whether the lock is lost. Once the holder knows, an interrupt would break its clean-up. */
    synchronized void checked(boolean lost) {
        checks = true;
        if (lost && isCurrentThread()) {
            spare();
        }
    }

    /** Prevents the interrupt. The holder's own call also takes back one that is pending, which would hit other code. */
    synchronized void spare() {
        spared = true;
        if (interrupted && isCurrentThread()) {
            interrupted = false;
            Thread.interrupted();
        }
    }

    /** A program that checks the lock gets a moment to see the loss first. */
    void stop() throws InterruptedException {
        if (checks()) {
            Thread.sleep(TIME_TO_NOTICE.toMillis());
        }
        interrupt();
    }

    private synchronized boolean checks() {
        return checks;
    }

    private synchronized void interrupt() {
        if (!spared && !thread.isInterrupted()) {
            interrupted = true;
            thread.interrupt();
        }
    }
}
