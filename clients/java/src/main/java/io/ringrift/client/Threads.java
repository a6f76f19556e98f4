package io.ringrift.client;

import java.time.Duration;

/** The client's own threads, which never keep the JVM alive. */
final class Threads {
    private Threads() {}

    static Thread daemon(String name, Runnable action) {
        Thread thread = new Thread(action, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Waits until all have ended, or the time is over, or this thread is interrupted. It keeps its interrupt. */
    static void join(Iterable<Thread> threads, Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        try {
            for (Thread thread : threads) {
                // Zero would be for ever.
                thread.join(Math.max(1, (end - System.nanoTime()) / 1_000_000));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
