package io.ringrift.operator.agents;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Lets a bounded number of requests go at a time. Those of one cluster wait in order, and clusters take turns: one with many requests delays another's
 * by one at most. Lives on one event loop.
 */
final class RequestGate {
    private static final int MOST_PREFERRED = 32;

    private final int most;
    private final Deque<Runnable> preferred = new ArrayDeque<>();
    /** By cluster; whose turn it is comes first. */
    private final Map<String, Deque<Runnable>> waiting = new LinkedHashMap<>();

    private int running;
    private boolean starting;

    RequestGate(int most) {
        this.most = most;
    }

    /**
     * Starts the request now or when its turn comes.
     *
     * @param request ends some time, and may throw
     * @return what became of it; where it throws a failure
     */
    <T> Future<T> pass(String cluster, Supplier<Future<T>> request) {
        Promise<T> outcome = Promise.promise();
        waiting.computeIfAbsent(cluster, first -> new ArrayDeque<>()).add(() -> {
            // What is thrown in here is a failure as well.
            Future<T> started = Future.succeededFuture().compose(now -> request.get());
            started.onComplete(result -> {
                running--;
                startNext();
                outcome.handle(result);
            });
        });
        startNext();
        return outcome.future();
    }

    /** Lets those of a cluster that wait now go first, unless they are so many that this would hold up the others. */
    void prefer(String cluster) {
        if (waiting.containsKey(cluster) && waiting.get(cluster).size() <= MOST_PREFERRED) {
            preferred.addAll(waiting.remove(cluster));
        }
    }

    /** One that is over at once lets the loop below go on: called from in there, thousands of them would fill the stack. */
    private void startNext() {
        if (starting) {
            return;
        }
        starting = true;
        try {
            while (running < most && !(waiting.isEmpty() && preferred.isEmpty())) {
                running++;
                next().run();
            }
        } finally {
            starting = false;
        }
    }

    private Runnable next() {
        if (!preferred.isEmpty()) {
            return preferred.remove();
        }
        var turn = waiting.entrySet().iterator().next();
        waiting.remove(turn.getKey());
        Runnable request = turn.getValue().remove();
        if (!turn.getValue().isEmpty()) {
            waiting.put(turn.getKey(), turn.getValue());
        }
        return request;
    }
}
