package io.ringrift.agent.gateway;

import io.ringrift.agent.state.StateLog;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Runs a task on the gateway's event loop after entries have been applied, and at the times that it asks for. Wake-ups
 * that come together share one run.
 */
final class WakeUps {
    private final Vertx vertx;
    private final StateLog log;
    private final Supplier<Duration> clock;
    private final Runnable task;
    private final AtomicBoolean queued = new AtomicBoolean();
    private Context context;
    private Optional<Duration> timerAt = Optional.empty();
    private long timer;

    WakeUps(Vertx vertx, StateLog log, Supplier<Duration> clock, Runnable task) {
        this.vertx = vertx;
        this.log = log;
        this.clock = clock;
        this.task = task;
    }

    /** Call this on the event loop before the state is read, so that no later entry is missed. */
    void start() {
        if (context == null) {
            context = vertx.getOrCreateContext();
            log.afterEachEntry(this::soon);
        }
    }

    /** Runs the task after the present turn of the event loop. From any thread, after {@link #start}. */
    void soon() {
        if (queued.compareAndSet(false, true)) {
            context.runOnContext(turn -> {
                queued.set(false);
                task.run();
            });
        }
    }

    /** Runs the task after this delay or earlier. The task must ask again if it has run too early. */
    void within(Duration delay) {
        Duration at = clock.get().plus(delay);
        // Timers count in milliseconds, so one that is less than that too late is as good as a new one.
        if (timerAt.filter(set -> set.compareTo(at.plusMillis(1)) <= 0).isPresent()) {
            return;
        }
        if (timerAt.isPresent()) {
            vertx.cancelTimer(timer);
        }
        timerAt = Optional.of(at);
        timer = vertx.setTimer(Math.max(1, delay.toMillis()), fired -> {
            timerAt = Optional.empty();
            task.run();
        });
    }
}
