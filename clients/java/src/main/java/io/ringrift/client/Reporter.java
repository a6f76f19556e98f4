package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Tells the cluster how one attempt goes, in the way that the agents' version allows. For use by one thread. */
final class Reporter {
    static final String WORKER_ENDED = "its worker was ended";

    /** Not endless, because an endless request would wait out {@code UPGRADE_PENDING} instead of falling back. */
    private static final Patience RELEASE = Patience.of(Duration.ofDays(1));

    private final Api api;
    private final WorkQueue queue;
    private final WorkItem item;
    private final Worker worker;
    private boolean started;

    Reporter(Api api, WorkItem item, Worker worker) {
        this.api = api;
        this.queue = new WorkQueue(api);
        this.item = item;
        this.worker = worker;
    }

    /** Whether the worker no longer holds the work. */
    static boolean isLost(ApiException refused) {
        return refused.is("STALE_ATTEMPT", "NOT_CLAIMANT", "WRONG_STATE", "NOT_FOUND");
    }

    /** Whether the same request might be accepted with a smaller or simpler value. */
    static boolean refusesContent(ApiException refused) {
        return refused.is("INVALID_REQUEST", "TOO_LARGE", "LIMIT_EXCEEDED");
    }

    /** Marks the work as running. Returns why not, if it was taken back. */
    Optional<String> start() {
        try {
            queue.start(item);
            started = true;
        } catch (RingRiftException failure) {
            if (failure instanceof ApiException refused && isLost(refused)) {
                // This happens to every claim while the worker's node counts as dead, and each uses up an attempt.
                worker.backOff(item);
                return Optional.of(refused.getMessage());
            }
            Log.write(Level.WARNING, item.label() + " could not be marked as running: " + failure.getMessage());
        }
        return Optional.empty();
    }

    /** Returns the item that was claimed with the result, if any. */
    Optional<WorkItem> complete(JsonNode result) {
        try {
            Optional<WorkItem> next = sendResult(result);
            worker.noteSuccess(item);
            return next;
        } catch (ApiException refused) {
            if (isLost(refused)) {
                Log.write(Level.WARNING, "The result of work " + item.id() + " came too late: " + refused.getMessage());
                if (!started) {
                    worker.backOff(item);
                }
            } else if (refusesContent(refused)) {
                String why = "The result was not taken: " + refused.getMessage();
                Log.write(Level.WARNING, item.label() + " failed. " + why);
                fail(refused.is("INVALID_REQUEST") ? WorkFailure.forGood(why) : WorkFailure.retry(why));
            } else {
                throw refused;
            }
            return Optional.empty();
        }
    }

    private Optional<WorkItem> sendResult(JsonNode result) {
        Set<String> next = worker.nextTypes();
        if (!next.isEmpty() && item.attempt() > 0) {
            try {
                return queue.completeAndClaim(item, result, next);
            } catch (ApiException refused) {
                if (!refused.is("INVALID_REQUEST")
                        || !refused.details().toString().contains("next_types")) {
                    throw refused;
                }
                worker.claimSeparately();
            }
        }
        if (!started) {
            queue.start(item);
        }
        queue.complete(item, result);
        return Optional.empty();
    }

    void fail(WorkFailure failure) {
        try {
            // Agents that do not number attempts take nothing but the text.
            queue.fail(item, item.attempt() > 0 ? failure.acceptable() : WorkFailure.retry(failure.text()));
        } catch (ApiException refused) {
            if (!isLost(refused)) {
                throw refused;
            }
            Log.write(Level.INFO, item.label() + " was no longer held when it failed.");
        }
    }

    /** Counts as an interruption. With agents that cannot release running work it costs an attempt. */
    void giveBack(String why) {
        try {
            new WorkQueue(api.with(RELEASE)).release(item);
        } catch (ApiException refused) {
            if (!refused.is("STALE_ATTEMPT", "NOT_CLAIMANT")) {
                fail(WorkFailure.retry(why, Duration.ZERO));
            }
        }
    }
}
