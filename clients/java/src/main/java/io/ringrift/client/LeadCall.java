package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One call of a leader task, and the steps that stop it. Only the control thread of a {@link Leadership} uses it. */
final class LeadCall {
    /** Even without a grace, an interrupted thread needs a moment. */
    private static final Duration SHORTEST_GRACE = Duration.ofMillis(200);

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration REPEAT = Duration.ofSeconds(1);

    private final LeadTerm term;
    private final Thread running;
    private final Thread onStop;
    private final long began = System.nanoTime();
    private volatile boolean failed;

    private LeadCall(LeadTask task, RingRift cluster, LeadTerm term, Runnable onStop) {
        this.term = term;
        this.running = Threads.daemon("ringrift-lead", () -> run(task, cluster));
        this.onStop = Threads.daemon("ringrift-lead-on-stop", () -> runOnStop(onStop));
    }

    static LeadCall start(LeadTask task, RingRift cluster, LeadTerm term, Runnable onStop) {
        LeadCall call = new LeadCall(task, cluster, term, onStop);
        term.enter(call.running);
        call.running.start();
        return call;
    }

    boolean hasFailed() {
        return failed;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /**
     * Calls {@code onStop} once, then interrupts the task and the jobs. Returns whether all have ended in time.
     * docs/internals/succession.md explains the overtime of code that has seen the stop.
     */
    boolean stop(Optional<LeadTerm> jobs, Duration time) {
        Duration grace = Patience.longer(time, SHORTEST_GRACE);
        long asked = System.nanoTime();
        List<LeadTerm> terms = Stream.concat(Stream.of(term), jobs.stream()).toList();
        boolean isFirstStop = !term.isOver();
        terms.forEach(LeadTerm::end);
        if (isFirstStop) {
            onStop.start();
            await(() -> !onStop.isAlive(), grace.dividedBy(2));
        }
        Duration untilNearEnd = grace.minus(grace.dividedBy(10)).minusNanos(System.nanoTime() - asked);
        terms.forEach(each -> each.interrupt(untilNearEnd));
        BooleanSupplier isIdle = () -> !onStop.isAlive() && terms.stream().allMatch(LeadTerm::isIdle);
        await(isIdle, untilNearEnd);
        long nearEnd = System.nanoTime();
        BooleanSupplier isDue = () -> terms.stream()
                .allMatch(each ->
                        System.nanoTime() - nearEnd >= each.betweenChecks().toNanos());
        await(() -> isIdle.getAsBoolean() || isDue.getAsBoolean() || !term.isSafeFor(grace.dividedBy(10)), grace);
        if (interruptSpared(terms)) {
            // The clean-up may begin only with this interrupt, so the grace begins again.
            await(() -> isIdle.getAsBoolean() || !term.isSafeFor(POLL), grace);
        }
        boolean ended = await(isIdle, grace.minusNanos(System.nanoTime() - asked));
        if (!ended) {
            Log.write(
                    Level.ERROR,
                    "The leader task did not stop within the grace period of " + grace.toMillis()
                            + " ms. Give blocking calls a timeout, or increase the grace.");
        }
        return ended;
    }

    /** The longest time that {@link #stop} takes. */
    static Duration longestStop(Duration grace) {
        return grace.multipliedBy(3);
    }

    /** Returns whether any spared thread was still running. */
    private static boolean interruptSpared(List<LeadTerm> terms) {
        boolean any = false;
        for (LeadTerm each : terms) {
            any |= each.interruptSpared();
        }
        if (any) {
            Log.write(
                    Level.WARNING,
                    "The leader task saw isStopping(), but its grace is nearly over. It is interrupted, so its"
                            + " clean-up may be incomplete. Make it return without sleeping again, or increase the grace.");
        }
        return any;
    }

    /** Interrupts a task that has outlived its grace twice more, in the background, and then gives up. */
    void keepInterrupting(Runnable onStuck) {
        Runnable repeat = () -> {
            for (int i = 0; i < 2; i++) {
                running.interrupt();
                if (await(() -> !running.isAlive(), REPEAT)) {
                    return;
                }
            }
            onStuck.run();
        };
        if (running.isAlive()) {
            Threads.daemon("ringrift-lead-stop", repeat).start();
        }
    }

    private void run(LeadTask task, RingRift cluster) {
        try {
            task.run(cluster);
        } catch (Exception | Error thrown) {
            boolean isInterrupt = thrown instanceof InterruptedException || thrown instanceof CancellationException;
            if (thrown instanceof ApiException refused && refused.is("STALE_EPOCH")) {
                Log.write(Level.WARNING, "The leader task has ended: " + refused.getMessage());
                failed = true;
            } else if (!isInterrupt || !term.isOver()) {
                Log.threw("The leader task", thrown);
                failed = true;
            }
        } finally {
            term.leave();
        }
    }

    private static void runOnStop(Runnable onStop) {
        try {
            onStop.run();
        } catch (RuntimeException | Error thrown) {
            Log.threw("The leader's onStop action", thrown);
        }
    }

    /** A deleted pod loses its leadership and is closed at about the same time, so an interrupt does not end this wait. */
    private static boolean await(BooleanSupplier condition, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && end - System.nanoTime() > 0) {
            Interrupts.park(POLL);
        }
        return condition.getAsBoolean();
    }
}
