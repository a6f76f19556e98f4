package io.ringrift.agent.ratis;

import io.ringrift.agent.state.SuspendedQueue;
import java.util.Optional;

/** Summarizes the queue of the running peer, and keeps that summary when the peer has stopped. Thread-safe. */
final class QueueMemory {
    private volatile Optional<Source> source = Optional.empty();

    private interface Source {
        Optional<SuspendedQueue> read();
    }

    /** Reads from this peer from now on. */
    void follow(Peer peer, String group) {
        source = Optional.of(() -> peer.read(state -> Optional.of(peer.appliedIndex())
                        .filter(index -> index >= 0 && !state.isLoading())
                        .map(index -> SuspendedQueue.of(group, index, state)))
                .map(queue -> queue.at(peer.clock().estimate())));
    }

    /** Keeps only the summary of the peer that has closed, so that its state can be collected. */
    void freeze(Peer closed) {
        source = read().map(queue -> frozen(queue, closed.clock()));
    }

    private static Source frozen(SuspendedQueue queue, EntryClock clock) {
        return () -> Optional.of(queue.at(clock.estimate()));
    }

    void forget() {
        source = Optional.empty();
    }

    Optional<SuspendedQueue> read() {
        return source.flatMap(Source::read);
    }
}
