package io.ringrift.agent.sim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * A network on which messages and TLS handshakes cost CPU. Each node does one thing at a time, and the busy nodes share
 * the cores. As in the real transport, a connection carries one request at a time, and is closed by a timeout or after
 * a minute without use.
 */
final class BudgetedNetwork {
    /** The CPU of a handshake at each end, as measured with the flags of the image. */
    static final Duration HANDSHAKE = Duration.ofMillis(14);

    private static final Duration LATENCY = Duration.ofNanos(300_000);
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

    /** Requests to these nodes vanish. */
    IntPredicate isLost = node -> false;

    /** The CPU of a request with its answer, at each end. */
    Duration message = Duration.ofNanos(600_000);

    long requests;
    long unanswered;

    private final Simulation clock;
    private final double cores;
    private final double coresPerNode;
    private final List<Queue<Task>> tasks = new ArrayList<>();
    private final Map<Pair, Duration> idleConnections = new HashMap<>();
    private int busyNodes;

    private record Task(Duration cost, Runnable action) {}

    private record Pair(int from, int to) {}

    /** Handles a request, and at some time passes on what the asker is to do with the answer. */
    interface Handler extends Consumer<Consumer<Runnable>> {}

    /** @param coresPerNode the CPU limit of a node */
    BudgetedNetwork(Simulation clock, int size, double cores, double coresPerNode) {
        this.clock = clock;
        this.cores = cores;
        this.coresPerNode = coresPerNode;
        for (int node = 0; node < size; node++) {
            tasks.add(new ArrayDeque<>());
        }
    }

    /** Runs the action when the node has done its earlier tasks and spent this CPU. */
    void run(int node, Duration cost, Runnable action) {
        Queue<Task> queue = tasks.get(node);
        queue.add(new Task(cost, action));
        if (queue.size() == 1) {
            busyNodes++;
            runNext(queue);
        }
    }

    void request(int from, int to, Duration timeout, Handler handler, Runnable failed) {
        requests++;
        Exchange exchange = new Exchange(new Pair(from, to), handler);
        clock.after(
                timeout,
                () -> run(from, Duration.ZERO, () -> {
                    if (!exchange.over) {
                        exchange.over = true;
                        unanswered++;
                        failed.run();
                    }
                }));
        if (!isLost.test(to)) {
            exchange.begin();
        }
    }

    private void runNext(Queue<Task> queue) {
        Task task = queue.element();
        double slowdown = Math.max(1 / coresPerNode, busyNodes / cores);
        clock.after(Duration.ofNanos((long) (task.cost.toNanos() * slowdown)), () -> {
            task.action.run();
            queue.remove();
            if (queue.isEmpty()) {
                busyNodes--;
            } else {
                runNext(queue);
            }
        });
    }

    private void deliver(int node, Duration cost, Runnable action) {
        clock.after(LATENCY, () -> run(node, cost, action));
    }

    private final class Exchange {
        private final Pair pair;
        private final Handler handler;
        private boolean over;

        private Exchange(Pair pair, Handler handler) {
            this.pair = pair;
            this.handler = handler;
        }

        private void begin() {
            Duration lastUsed = idleConnections.remove(pair);
            if (lastUsed != null && clock.now().minus(lastUsed).compareTo(IDLE_TIMEOUT) < 0) {
                send();
                return;
            }
            Duration half = HANDSHAKE.dividedBy(2);
            run(pair.from, half, () -> deliver(pair.to, HANDSHAKE, () -> deliver(pair.from, half, this::send)));
        }

        private void send() {
            if (!over) {
                run(
                        pair.from,
                        message.dividedBy(2),
                        () -> deliver(pair.to, message, () -> handler.accept(this::answer)));
            }
        }

        private void answer(Runnable answered) {
            deliver(pair.from, message.dividedBy(2), () -> {
                if (!over) {
                    over = true;
                    idleConnections.put(pair, clock.now());
                    answered.run();
                }
            });
        }
    }
}
