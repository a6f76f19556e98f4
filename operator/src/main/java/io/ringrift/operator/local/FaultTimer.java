package io.ringrift.operator.local;

import io.ringrift.operator.agents.AgentEndpoint;
import io.ringrift.operator.agents.EventFollower;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures when the first surviving agent reports a fault. It reads their events, because polls are too coarse. */
final class FaultTimer {
    private static final long CONNECT_SECONDS = 5;

    private final String victim;
    private final HttpClient http;
    private final Terminal terminal;
    private final CompletableFuture<Optional<Duration>> failed = new CompletableFuture<>();
    private final CompletableFuture<Optional<Duration>> elected = new CompletableFuture<>();
    private volatile Optional<Long> began = Optional.empty();

    /** Each is empty if it did not happen in time, or was not expected. */
    record Times(Optional<Duration> failed, Optional<Duration> elected) {}

    /** Returns when the survivors' streams are open. */
    FaultTimer(Vertx vertx, String victim, List<AgentEndpoint> survivors, Terminal terminal)
            throws InterruptedException {
        this.victim = victim;
        this.http = vertx.createHttpClient();
        this.terminal = terminal;
        var open = new CountDownLatch(survivors.size());
        vertx.runOnContext(now -> survivors.forEach(agent -> new EventFollower(agent, this::read, () -> {})
                .open(() -> http.request(HttpMethod.GET, agent.port(), agent.address(), "/events")
                        .compose(HttpClientRequest::send)
                        .onComplete(result -> open.countDown()))));
        if (!open.await(CONNECT_SECONDS, TimeUnit.SECONDS)) {
            terminal.event("Some agents do not answer, so the times may be too long.");
        }
    }

    /** Call it just before the fault. */
    CompletableFuture<Times> begin(boolean leads, Duration timeout) {
        if (!leads) {
            elected.complete(Optional.empty());
        }
        began = Optional.of(System.nanoTime());
        return failed.thenCombine(elected, Times::new)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> {
                    terminal.event((failed.isDone() ? "No other member leads" : victim + " is not marked FAILED")
                            + " after " + timeout.toSeconds() + " s.");
                    cancel();
                    return new Times(failed.join(), elected.join());
                })
                .whenComplete((times, error) -> http.close());
    }

    void cancel() {
        failed.complete(Optional.empty());
        elected.complete(Optional.empty());
    }

    private void read(String name, String data) {
        began.map(start -> Duration.ofNanos(System.nanoTime() - start)).ifPresent(time -> {
            var event = new JsonObject(data);
            String leader = name.equals("leader") ? event.getString("leader") : null;
            if (leader != null && !leader.equals(victim)) {
                report(elected, time, leader + " leads");
            } else if (name.equals("member")
                    && victim.equals(event.getString("node_id"))
                    && "FAILED".equals(event.getString("state"))) {
                report(failed, time, victim + " is marked FAILED");
            }
        });
    }

    private void report(CompletableFuture<Optional<Duration>> result, Duration time, String what) {
        if (!result.isDone()) {
            terminal.event("Measured: " + what + " after " + Terminal.seconds(time) + ".");
            result.complete(Optional.of(time));
        }
    }
}
