package io.ringrift.agent.peers;

import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.time.Durations;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps slow agents from spending their CPU on TLS handshakes. A request that times out closes its connection, and
 * requests that overlap open one each. The handshakes then make the next answers late, without end. So a late answer
 * keeps its connection, and an agent that is short of CPU waits longer and sends a peer one request at a time. It
 * also repeats no request that is still pending, so that greetings do not crowd out heartbeats. Thread-safe.
 */
final class HandshakeSaver {
    static final HandshakeSaver OFF = new HandshakeSaver(Slowdown.NONE, Duration.ZERO);

    /** About the CPU time that a new process spends until its first request is answered. */
    private static final Duration REQUEST_CPU = Duration.ofMillis(500);

    /** With a limit that makes a request no slower than this, the usual timeouts suffice. */
    private static final Duration SLOW_REQUEST = Duration.ofSeconds(2);

    private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(20);

    private final Slowdown slowdown;
    private final Duration kept;
    private final Map<Address, Future<?>> newest = new ConcurrentHashMap<>();
    private final Set<Kind> pending = ConcurrentHashMap.newKeySet();

    private record Kind(Address to, String name) {}

    private HandshakeSaver(Slowdown slowdown, Duration kept) {
        this.slowdown = slowdown;
        this.kept = kept;
    }

    static HandshakeSaver on(Slowdown slowdown) {
        return new HandshakeSaver(slowdown, PeerTransport.LATE_ANSWER_WAIT);
    }

    /** How long the caller waits for an answer. */
    Duration timeout(Duration usual) {
        return isShort() ? Durations.max(usual, Durations.min(slowdown.timeFor(REQUEST_CPU), LONGEST_TIMEOUT)) : usual;
    }

    /** How long the connection waits for it. A request may have been sent just before its timeout. */
    Duration connectionKept(Duration timeout) {
        return isShort() ? timeout.multipliedBy(2) : Durations.max(timeout, kept);
    }

    /** Whether to drop a request, because CPU is short and the last one of its kind to that peer has not ended. */
    boolean isSurplus(Address to, String kind) {
        return pending.contains(new Kind(to, kind));
    }

    /** Makes a request now, or after the one before it if CPU is short. Every request must end some time. */
    <T> Future<T> inTurn(Address to, String kind, Supplier<Future<T>> request) {
        ContextInternal caller = ContextInternal.current();
        if (caller == null || !isShort()) {
            return request.get();
        }
        pending.add(new Kind(to, kind));
        Promise<Void> ended = Promise.promise();
        Future<?> before = newest.put(to, ended.future());
        Promise<Void> turn = caller.promise();
        // The connection goes back to the pool only after its answer has been handled.
        (before == null ? Future.succeededFuture() : before)
                .onComplete(any -> caller.runOnContext(free -> turn.complete()));
        return turn.future().compose(now -> request.get()).andThen(any -> {
            pending.remove(new Kind(to, kind));
            newest.remove(to, ended.future());
            ended.complete();
        });
    }

    private boolean isShort() {
        return slowdown.timeFor(REQUEST_CPU).compareTo(SLOW_REQUEST) > 0;
    }
}
