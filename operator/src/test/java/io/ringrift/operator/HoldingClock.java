package io.ringrift.operator;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;

/** The system's time, with which a test stops a reconciliation after it has read its resource and before it writes. */
final class HoldingClock implements InstantSource {
    private final Semaphore permit = new Semaphore(1);

    void hold() {
        permit.acquireUninterruptibly();
    }

    boolean isHolding() {
        return permit.hasQueuedThreads();
    }

    void release() {
        permit.release();
    }

    @Override
    public Instant instant() {
        if (StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".ClusterObserver")))) {
            hold();
            release();
        }
        return Instant.now();
    }
}
