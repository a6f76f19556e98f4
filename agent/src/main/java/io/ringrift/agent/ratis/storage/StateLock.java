package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.state.model.SlowSteps;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Guards the replicated state, which has one writer. Event loops read the state, so the writer releases the lock during
 * slow steps.
 */
public final class StateLock implements SlowSteps {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    public <T> T read(Supplier<T> reader) {
        lock.readLock().lock();
        try {
            return reader.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Postpones the reader if a write is in a slow step: a snapshot must not hold half of a log entry. */
    public <T> CompletableFuture<T> readBetweenWrites(Supplier<CompletableFuture<T>> reader) {
        return read(() -> written.isDone() ? reader.get() : written.thenCompose(done -> readBetweenWrites(reader)));
    }

    public void beginWrite() {
        lock.writeLock().lock();
        written = new CompletableFuture<>();
    }

    public void endWrite() {
        lock.writeLock().unlock();
        written.complete(null);
    }

    /** Only between {@link #beginWrite} and {@link #endWrite}. */
    @Override
    public <T, E extends Exception> T run(Step<T, E> step) throws E {
        lock.writeLock().unlock();
        try {
            return step.run();
        } finally {
            lock.writeLock().lock();
        }
    }
}
