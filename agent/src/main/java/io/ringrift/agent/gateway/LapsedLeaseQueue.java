package io.ringrift.agent.gateway;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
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
    private Future<Void> waiting = Future.succeededFuture();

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
        if (waiting.isComplete()) {
            Promise<Void> over = Promise.promise();
            waiting = over.future();
            look(over, clock.get().plus(LONGEST));
        }
        return waiting;
    }

    private void look(Promise<Void> over, Duration latest) {
        if (lapsed.getAsBoolean() && clock.get().compareTo(latest) < 0) {
            later.accept(LOOK, () -> look(over, latest));
        } else {
            over.complete();
        }
    }
}
