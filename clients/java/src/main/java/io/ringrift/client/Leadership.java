package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs code while this node leads, at any stage. By default, the code has ended here before the next leader starts it,
 * provided that it ends within the grace. Thread-safe.
 */
public final class Leadership implements AutoCloseable {
    private static final Duration LONGEST_GRACE = Duration.ofDays(1);

    /** Even without a grace, an interrupted thread needs a moment. */
    private static final Duration SHORTEST_WAIT = Duration.ofMillis(100);

    private final Transport agent;
    private final LongFunction<RingRift> withEpoch;
    private final Duration grace;
    private final boolean fenced;
    private final Runnable onStop;
    private final LeadTask task;
    private final Thread control = new Thread(this::follow, "ringrift-lead-control");
    private volatile Optional<Current> current = Optional.empty();
    private volatile boolean closed;

    private record Current(LeaderWatch watch, LeadTerm term) {}

    private Leadership(Builder builder, LeadTask task) {
        this.agent = builder.api.transport().toFirstAgent();
        this.withEpoch = builder.withEpoch;
        this.grace = builder.grace;
        this.fenced = builder.fenced;
        this.onStop = builder.onStop;
        this.task = task;
    }

    /** The options of a {@link Leadership}. Not thread-safe. */
    public static final class Builder {
        private final Api api;
        private final LongFunction<RingRift> withEpoch;
        private Duration grace = Duration.ofSeconds(5);
        private boolean fenced;
        private Runnable onStop = () -> {};

        Builder(Api api, LongFunction<RingRift> withEpoch) {
            this.api = api;
            this.withEpoch = withEpoch;
        }

        /** The longest time that stopping takes, 5 seconds by default. The next leader may wait that long, so use one value everywhere. */
        public Builder grace(Duration time) {
            if (time.isNegative() || time.compareTo(LONGEST_GRACE) > 0) {
                throw new IllegalArgumentException("grace is " + time + ": allowed is zero to one day");
            }
            grace = time;
            return this;
        }

        /** Declares that the receivers of the code's writes check its epoch. It then starts at once, and may overlap the former leader. */
        public Builder fenced() {
            fenced = true;
            return this;
        }

        /** Is called when the leadership ends. The code is interrupted when this returns, or after half of the grace. */
        public Builder onStop(Runnable action) {
            onStop = action;
            return this;
        }

        /** Follows the leadership in the background, for {@link Leadership#runIfLeader}. */
        public Leadership start() {
            return start(cluster -> {});
        }

        /** Runs the task in a thread of its own each time this node begins to lead, until the result is closed. */
        public Leadership start(LeadTask task) {
            Leadership leadership = new Leadership(this, task);
            leadership.control.setDaemon(true);
            leadership.control.start();
            return leadership;
        }

        /** The same until the JVM exits or this thread is interrupted. */
        public void run(LeadTask task) {
            Leadership leadership = start(task);
            Runtime.getRuntime().addShutdownHook(new Thread(leadership::closeAtExit, "ringrift-lead-end"));
            try (leadership) {
                leadership.control.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs a job in this thread if this node leads, and returns whether it did. Like a task, the job is interrupted
     * when the leadership ends, and the next leader waits for it.
     *
     * @param job gets a client whose requests are refused once another node leads
     */
    public boolean runIfLeader(Consumer<RingRift> job) {
        // The watch is asked too, because the control thread may not have run since a pause of the JVM.
        Optional<LeadTerm> leading =
                current.filter(now -> now.watch.epoch().isPresent()).map(Current::term);
        if (leading.isEmpty()) {
            return false;
        }
        LeadTerm term = leading.get();
        boolean isNested = term.hasEntered();
        if (!isNested && !term.enter(Thread.currentThread())) {
            return false;
        }
        try {
            job.accept(term.cluster());
            return true;
        } finally {
            if (!isNested) {
                term.leave();
            }
        }
    }

    /** Stops what runs, waits for it for up to the grace, and lets the next leader start. This node's agent may still lead. */
    @Override
    public void close() {
        synchronized (this) {
            if (!closed) {
                closed = true;
                control.interrupt();
            }
        }
        Interrupts.deferred(() -> join(control, grace.plusSeconds(2)));
    }

    private void closeAtExit() {
        Log.jvmIsExiting();
        close();
    }

    private void follow() {
        while (!closed) {
            LeaderWatch watch = LeaderWatch.start(agent, grace, fenced);
            boolean ended = true;
            try {
                OptionalLong epoch = watch.awaitStart();
                if (epoch.isPresent()) {
                    ended = false;
                    ended = lead(watch, epoch.getAsLong());
                }
            } catch (InterruptedException closing) {
                // The loop's condition ends it.
            } finally {
                watch.close(ended);
            }
        }
    }

    /** Returns whether all of the user's code has ended. */
    private boolean lead(LeaderWatch watch, long epoch) {
        Log.write(Level.INFO, "This node leads under epoch " + epoch + ".");
        LeadTerm term = new LeadTerm(withEpoch.apply(epoch));
        Thread running = daemon("ringrift-lead", () -> runTask(term));
        term.enter(running);
        running.start();
        current = Optional.of(new Current(watch, term));
        try {
            watch.awaitLoss();
            Log.write(Level.WARNING, "This node no longer leads under epoch " + epoch + ".");
        } catch (InterruptedException closing) {
            // The task is stopped in the same way.
        }
        current = Optional.empty();
        term.end();
        // A deleted pod loses its leadership and is closed at about the same time, which must not cut the stop short.
        return CompletableFuture.supplyAsync(
                        () -> stop(term),
                        action -> daemon("ringrift-lead-stop", action).start())
                .join();
    }

    private void runTask(LeadTerm term) {
        try {
            task.run(term.cluster());
        } catch (InterruptedException | CancellationException stopped) {
            // This is how a task is meant to end.
        } catch (Exception failure) {
            Log.write(Level.ERROR, "The leader's task failed: " + ErrorText.of(failure));
        } finally {
            term.leave();
        }
    }

    private boolean stop(LeadTerm term) {
        Duration half = Patience.longer(grace.dividedBy(2), SHORTEST_WAIT);
        Thread told = daemon("ringrift-lead-on-stop", onStop);
        told.start();
        join(told, half);
        term.interrupt();
        long interrupted = System.nanoTime();
        try {
            if (!term.awaitIdle(half)) {
                Log.write(
                        Level.ERROR, "The leader's task ignores its interrupt. It is not started again until it ends.");
                term.awaitIdle(Patience.FOREVER.total());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        join(told, half.minusNanos(System.nanoTime() - interrupted));
        return !told.isAlive();
    }

    private static Thread daemon(String name, Runnable action) {
        Thread thread = new Thread(action, name);
        thread.setDaemon(true);
        return thread;
    }

    private static void join(Thread thread, Duration limit) {
        try {
            thread.join(Math.max(1, limit.toMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
