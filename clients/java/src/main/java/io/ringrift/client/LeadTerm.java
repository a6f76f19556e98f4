package io.ringrift.client;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The threads that run users' code under one epoch. Thread-safe. */
final class LeadTerm {
    private final RingRift cluster;
    private final Set<Thread> threads = new HashSet<>();
    private boolean over;

    LeadTerm(RingRift cluster) {
        this.cluster = cluster;
    }

    RingRift cluster() {
        return cluster;
    }

    /** Counts a thread as running until it calls {@link #leave}. Returns false if the term is over. */
    synchronized boolean enter(Thread thread) {
        return !over && threads.add(thread);
    }

    synchronized boolean hasEntered() {
        return threads.contains(Thread.currentThread());
    }

    /** The thread may be a scheduler's, which must not keep an interrupt that was meant for the task. */
    synchronized void leave() {
        threads.remove(Thread.currentThread());
        if (over) {
            Thread.interrupted();
        }
        notifyAll();
    }

    /** Admits no more threads. */
    synchronized void end() {
        over = true;
    }

    synchronized void interrupt() {
        threads.forEach(Thread::interrupt);
    }

    /** Returns whether all threads have left. */
    synchronized boolean awaitIdle(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!threads.isEmpty() && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
        return threads.isEmpty();
    }
}
