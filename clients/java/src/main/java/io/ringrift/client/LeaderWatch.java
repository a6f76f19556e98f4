package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/** Follows one start of a task: asks the agent of this node whether it leads, and tells it of the end. */
final class LeaderWatch {
    private static final Duration ASK_EVERY = Duration.ofMillis(500);
    private static final Patience PATIENCE = Patience.of(Duration.ofSeconds(1));

    /** The leadership also begins and ends by the time alone. */
    private static final long CHECK_MILLIS = 100;

    private final Api agent;
    private final Duration grace;
    private final Tenure tenure;
    private final String task = "/leader/tasks/" + UUID.randomUUID();
    private final Thread asking = new Thread(this::ask, "ringrift-lead-watch");
    private volatile boolean registers = true;

    private LeaderWatch(Transport transport, Duration grace, boolean fenced) {
        this.agent = new Api(transport, Optional.empty(), PATIENCE);
        this.grace = grace;
        this.tenure = new Tenure(grace, fenced);
    }

    static LeaderWatch start(Transport transport, Duration grace, boolean fenced) {
        LeaderWatch watch = new LeaderWatch(transport, grace, fenced);
        watch.asking.setDaemon(true);
        watch.asking.start();
        return watch;
    }

    /** Waits until the task may start, and returns its epoch. Empty if the leadership moved on before that. */
    synchronized OptionalLong awaitStart() throws InterruptedException {
        OptionalLong epoch = epoch();
        while (epoch.isEmpty() && !tenure.isSuperseded()) {
            wait(CHECK_MILLIS);
            epoch = epoch();
        }
        return epoch;
    }

    synchronized void awaitLoss() throws InterruptedException {
        while (epoch().isPresent()) {
            wait(CHECK_MILLIS);
        }
    }

    synchronized OptionalLong epoch() {
        return tenure.epoch(System.nanoTime());
    }

    /** @param taskEnded nothing of the task runs any more, so the successor may start */
    void close(boolean taskEnded) {
        asking.interrupt();
        if (taskEnded && registers) {
            Interrupts.deferred(this::release);
        }
    }

    private void release() {
        try {
            agent.change("POST", task + "/release", null);
        } catch (RingRiftException | CancellationException failed) {
            Log.write(Level.DEBUG, "The next leader waits its full time: " + failed.getMessage());
        }
    }

    private void ask() {
        boolean warned = false;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                long asked = System.nanoTime();
                try {
                    heard(request(), asked);
                    warned = false;
                } catch (RingRiftException failed) {
                    if (!warned) {
                        Log.write(Level.WARNING, "The leader is not known: " + failed.getMessage());
                    }
                    warned = true;
                }
                if (warned || !registers) {
                    Transport.sleep(ASK_EVERY, "the wait for leadership");
                }
            }
        } catch (CancellationException closed) {
            // The watch has been closed.
        }
    }

    private synchronized void heard(JsonNode answer, long asked) {
        long made = asked + TimeUnit.MILLISECONDS.toNanos(answer.path("held_ms").asLong());
        tenure.heard(Leader.of(answer), answer.path("may_start").asBoolean(), made, System.nanoTime());
        notifyAll();
    }

    private JsonNode request() {
        if (registers) {
            try {
                return agent.repeat(task + "/renew", Map.of("grace_ms", grace.toMillis()), ASK_EVERY);
            } catch (ApiException refused) {
                if (!refused.is("NOT_FOUND", "UNAUTHORIZED", "FORBIDDEN", "LIMIT_EXCEEDED")) {
                    throw refused;
                }
                fallBack(refused);
            } catch (ConfigurationException noCredential) {
                fallBack(noCredential);
            }
        }
        return agent.get("/leader?lead=true");
    }

    private void fallBack(RingRiftException why) {
        registers = false;
        Log.write(Level.INFO, "The agent registers no task, so a new leader waits its full time: " + why.getMessage());
    }
}
