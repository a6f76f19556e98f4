package io.ringrift.operator.events;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends the Events of each namespace in order, on another thread: admission webhooks judge Events too, and may hang. Thread-safe. */
final class EventQueue {
    static final int MOST_IN_A_NAMESPACE = 1_000;

    /** Beyond this, only a namespace in which none waits may add one. */
    private static final int MOST = 2_000;

    private final Map<String, Waiting> namespaces = new HashMap<>();
    private int total;

    private static final class Waiting {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        int count;
    }

    /** False: too many wait already, and this one is dropped. */
    synchronized boolean offer(String namespace, Runnable send) {
        Waiting waiting = namespaces.computeIfAbsent(namespace, any -> new Waiting());
        if (waiting.count >= (total < MOST ? MOST_IN_A_NAMESPACE : 1)) {
            return false;
        }
        waiting.count++;
        total++;
        waiting.last = waiting.last
                .whenCompleteAsync((result, failure) -> send.run(), Thread::startVirtualThread)
                .whenComplete((result, failure) -> sent(namespace));
        return true;
    }

    private synchronized void sent(String namespace) {
        total--;
        if (--namespaces.get(namespace).count == 0) {
            namespaces.remove(namespace);
        }
    }
}
