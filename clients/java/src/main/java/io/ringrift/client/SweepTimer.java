package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Repeats a task on a thread of its own while somebody reads a sweep, however slowly. A stream that is dropped without
 * being closed looks like a slow one, so the thread ends when the reader has been away for long, and starts again if it
 * returns.
 */
final class SweepTimer {
    private final String name;
    private final Duration period;
    private final Duration longestAbsence;
    private final Runnable task;

    private boolean isRunning;
    private boolean isReaderWaiting;
    private boolean isStopped;
    private long readerLeft;

    SweepTimer(String name, Duration period, Duration longestAbsence, Runnable task) {
        this.name = name;
        this.period = period;
        this.longestAbsence = longestAbsence;
        this.task = task;
    }

    /** The reader asks for the next result. */
    synchronized void enter() {
        isReaderWaiting = true;
        if (!isRunning && !isStopped) {
            Thread thread = new Thread(this::run, "ringrift-sweep-" + name);
            thread.setDaemon(true);
            thread.start();
            isRunning = true;
        }
    }

    /** The reader goes back to its own code. */
    synchronized void leave() {
        isReaderWaiting = false;
        readerLeft = System.nanoTime();
    }

    /** The reader got an exception, and is not expected back. */
    synchronized void dismiss() {
        isReaderWaiting = false;
        readerLeft = System.nanoTime() - longestAbsence.toNanos();
    }

    synchronized void stop() {
        isStopped = true;
        notifyAll();
    }

    private void run() {
        while (awaitTurn()) {
            try {
                task.run();
            } catch (RingRiftException failure) {
                // The reader's own requests report what does not pass.
                Log.write(Level.DEBUG, "A request for the sweep " + name + " failed: " + failure.getMessage());
            }
        }
    }

    @SuppressWarnings("WaitNotInLoop") // An early turn does no harm.
    private synchronized boolean awaitTurn() {
        try {
            if (!isStopped) {
                wait(period.toMillis());
            }
            isRunning = !isStopped && (isReaderWaiting || System.nanoTime() - readerLeft < longestAbsence.toNanos());
        } catch (InterruptedException e) {
            isRunning = false;
        }
        return isRunning;
    }
}
