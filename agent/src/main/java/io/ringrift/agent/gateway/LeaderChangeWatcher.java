package io.ringrift.agent.gateway;

import io.ringrift.agent.coordinator.AgentEvent;
import io.vertx.core.Context;
import io.vertx.core.Vertx;

/**
 * Runs a check on the gateway's event loop after the leader has changed. A leader whose host is lost breaks no
 * connection, so requests that were forwarded to it would otherwise wait for their timeout.
 */
final class LeaderChangeWatcher {
    /** A voter's Raft peer may name the new leader a little later than the event does, so the check is repeated. */
    private static final int CHECKS = 50;

    private static final long PAUSE_MILLIS = 20;

    private final Vertx vertx;
    private final Runnable check;
    private volatile Context context;
    private int checksLeft;

    LeaderChangeWatcher(Vertx vertx, Runnable check) {
        this.vertx = vertx;
        this.check = check;
    }

    /** Call it on the gateway's event loop before anything is forwarded. */
    void start() {
        if (context == null) {
            context = vertx.getOrCreateContext();
        }
    }

    /** From any thread. */
    void note(AgentEvent event) {
        if (event instanceof AgentEvent.LeaderChanged && context != null) {
            context.runOnContext(run -> {
                boolean running = checksLeft > 0;
                checksLeft = CHECKS;
                if (!running) {
                    checkNow();
                }
            });
        }
    }

    private void checkNow() {
        check.run();
        if (--checksLeft > 0) {
            vertx.setTimer(PAUSE_MILLIS, due -> checkNow());
        }
    }
}
