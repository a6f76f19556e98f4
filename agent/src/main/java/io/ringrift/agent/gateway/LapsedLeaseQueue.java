package io.ringrift.agent.gateway;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Holds requests while this leader's lease has lapsed. With slow followers it is in force only for moments, which a sender that is
 * slow as well would miss with each of its attempts. On one event loop only.
 */
public final class LapsedLeaseQueue {
    /** Well below the time for which the sender waits for an answer. */
    static final Duration LONGEST = Duration.ofMillis(500);

    private static final Duration LOOK = Duration.ofMillis(10);

    private final BooleanSupplier lapsed;
    private final Supplier<Duration> clock;
    private final BiConsumer<Duration, Runnable> later;
    private final Queue<Waiter> waiting = new ArrayDeque<>();
    private boolean looking;

    private record Waiter(Promise<Void> over, Duration deadline) {}

    /**
     * @param lapsed whether this node leads, but without a lease
     * @param later does something on this event loop after a while
     */
    public LapsedLeaseQueue(BooleanSupplier lapsed, Supplier<Duration> clock, BiConsumer<Duration, Runnable> later) {
        this.lapsed = lapsed;
        this.clock = clock;
        this.later = later;
    }

    /** Ends when the lease is in force or the lead is lost, and after {@link #LONGEST} at the latest. All who wait share one timer. Never fails. */
    public Future<Void> over() {
        Promise<Void> over = Promise.promise();
        waiting.add(new Waiter(over, clock.get().plus(LONGEST)));
        if (!looking) {
            look();
        }
        return over.future();
    }

    /** The lease may lapse again while one request is answered, so it is checked for each. */
    private void look() {
        looking = true;
        try {
            while (!waiting.isEmpty()
                    && (!lapsed.getAsBoolean() || clock.get().compareTo(waiting.element().deadline) >= 0)) {
                waiting.remove().over.complete();
            }
        } finally {
            looking = !waiting.isEmpty();
            if (looking) {
                later.accept(LOOK, this::look);
            }
        }
    }
}
