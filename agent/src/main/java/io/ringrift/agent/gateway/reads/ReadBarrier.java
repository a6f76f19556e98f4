package io.ringrift.agent.gateway.reads;

import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.forward.StateLogException.Kind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds reads until this node's leadership is confirmed. Reads of one turn of the event loop share a round of
 * heartbeats. Those that arrive during a round share the next, because its heartbeats were sent too early for them. On
 * one event loop only.
 */
public final class ReadBarrier {
    private static final int MAX_WAITING = 16_384;

    /** A follower that has just failed delays one round by this much. */
    private static final long FIRST_RETRY_MILLIS = 5;

    private static final long LONGEST_RETRY_MILLIS = 50;

    /** Longer than any profile lets a leader go without a majority. */
    private static final long TIMEOUT_MILLIS = 4_000;

    private final Vertx vertx;
    private final StateLog log;
    private List<Promise<Void>> waiting = new ArrayList<>();
    private boolean busy;

    public ReadBarrier(Vertx vertx, StateLog log) {
        this.vertx = vertx;
        this.log = log;
    }

    /** Succeeds once the local state has all that any leader had committed before this call. */
    public Future<Void> await() {
        if (waiting.size() >= MAX_WAITING) {
            return Future.failedFuture(new StateLogException(
                    Kind.OVERLOADED, "More than " + MAX_WAITING + " reads are already waiting for Raft's voters."));
        }
        Promise<Void> read = Promise.promise();
        waiting.add(read);
        if (!busy) {
            busy = true;
            vertx.runOnContext(turnOver -> startNext());
        }
        return read.future();
    }

    private void startNext() {
        busy = !waiting.isEmpty();
        if (busy) {
            Batch batch = new Batch(waiting);
            waiting = new ArrayList<>();
            batch.start();
        }
    }

    private final class Batch {
        private final List<Promise<Void>> reads;
        private StateLog.Confirmation confirmation = () -> {};
        private long waitedMillis;
        private long timer;
        private boolean over;

        Batch(List<Promise<Void>> reads) {
            this.reads = reads;
        }

        private void start() {
            Context loop = vertx.getOrCreateContext();
            // The timer comes first, so that the batch ends even if the log throws.
            scheduleRetry();
            confirmation = log.confirmLeadership(confirmed -> loop.runOnContext(turn -> finish(confirmed)));
        }

        private void scheduleRetry() {
            long pause = Math.clamp(waitedMillis, FIRST_RETRY_MILLIS, LONGEST_RETRY_MILLIS);
            waitedMillis += pause;
            timer = vertx.setTimer(pause, fired -> retry());
        }

        private void retry() {
            if (waitedMillis >= TIMEOUT_MILLIS) {
                finish(false);
            } else {
                scheduleRetry();
                confirmation.retry();
            }
        }

        private void finish(boolean confirmed) {
            if (over) {
                return;
            }
            over = true;
            vertx.cancelTimer(timer);
            startNext();
            if (confirmed) {
                reads.forEach(Promise::complete);
            } else {
                var refusal = new StateLogException(Kind.NOT_LEADER, "The voters did not confirm this leader.");
                reads.forEach(read -> read.fail(refusal));
            }
            // The log remembers its last round, which must not keep the answers alive.
            reads.clear();
        }
    }
}
