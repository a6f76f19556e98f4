package io.ringrift.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Drives a sweep's window from the reader's thread. While that thread is in the user's code, which is the loop body or
 * the source of configs, a timer sends what is due and tells the cluster that the reader is still there.
 */
final class SweepIterator implements Iterator<WorkItem> {
    /** A slow source of configs must not keep the first ones from the workers. */
    private static final Duration TAKE = Duration.ofMillis(100);
    /** The cluster needs only one heartbeat in 30 s, but their answers also bring the first error. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(3);

    private static final Duration LONGEST_LOOP_BODY = Duration.ofMinutes(10);

    private final Api heartbeats;
    private final SweepSource source;
    private final SweepRequests requests;
    private final ProgressLine progress;
    private final SweepLog log;
    private final SweepWindow window;
    private final SweepTimer timer;
    /** Guards all changes of the window. It is never held while the user's code runs. */
    private final ReentrantLock lock = new ReentrantLock();

    private Optional<String> current = Optional.empty();
    private volatile boolean closed;

    SweepIterator(Api api, SweepWindow.Plan plan, SweepSource source, ProgressLine progress) {
        // An outage is then logged once a minute, not for every heartbeat.
        this.heartbeats = api.with(Patience.of(Duration.ofMinutes(1)));
        this.source = source;
        this.progress = progress;
        this.requests = new SweepRequests(plan.name());
        this.log = new SweepLog(plan.name(), requests, progress);
        this.window = new SweepWindow(api, plan, source, requests, progress, log);
        this.timer = new SweepTimer(plan.name(), HEARTBEAT, LONGEST_LOOP_BODY, this::tick);
    }

    @Override
    public boolean hasNext() {
        current.ifPresent(id -> locked(() -> window.delivered(id)));
        current = Optional.empty();
        timer.enter();
        try {
            while (!closed && !window.hasResult()) {
                take();
                locked(this::step);
            }
        } catch (RuntimeException | Error failure) {
            timer.dismiss();
            throw failure;
        }
        timer.leave();
        progress.clear();
        return !closed;
    }

    @Override
    public WorkItem next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        WorkItem item = locked(window::takeResult);
        current = Optional.of(item.id());
        return item;
    }

    void close() {
        if (!closed) {
            closed = true;
            timer.stop();
            // A submission that the timer has begun must end first, or its items would escape the cancellation.
            locked(window::abandon);
        }
    }

    private void take() {
        long began = System.nanoTime();
        while ((!window.hasUnfinished() || System.nanoTime() - began < TAKE.toNanos())
                && locked(window::hasRoom)
                && source.hasNext()) {
            SweepSource.Item item = source.next();
            locked(() -> {
                window.add(item);
                window.start();
            });
        }
    }

    private void step() {
        boolean isLast = !window.hasUnfinished();
        window.start();
        window.step();
        if (isLast) {
            closed = true;
            timer.stop();
            progress.finish();
        }
    }

    private void tick() {
        try {
            if (requests.hasRecord()) {
                log.explain(requests.heartbeat(heartbeats));
            }
        } finally {
            flush();
        }
    }

    private void flush() {
        if (lock.tryLock()) {
            try {
                if (!closed) {
                    window.flush();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private void locked(Runnable action) {
        locked(() -> {
            action.run();
            return true;
        });
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
