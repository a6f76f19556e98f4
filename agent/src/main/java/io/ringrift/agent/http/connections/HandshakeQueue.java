package io.ringrift.agent.http.connections;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Decides which new connections may begin their TLS handshake. Pure, and not thread-safe.
 *
 * <p>A connection is charged when its first bytes come, so a TCP health check is free. It can be refunded at its first
 * request, so a proxy may connect for each request. A connection over the limit waits while a refund may still come.
 */
final class HandshakeQueue<C> {
    /** {@link ConnectionGuard} sees a connection only after its handshake. */
    static final int MAX_BEFORE_HANDSHAKE = 512;

    private final RateLimit limit;

    /** The silent and the waiting ones, oldest first. */
    private final SequencedSet<C> unadmitted = new LinkedHashSet<>();

    // The values are addresses.
    private final SequencedMap<C, String> waiting = new LinkedHashMap<>();
    private final Map<C, String> charged = new HashMap<>();

    record Decisions<C>(List<C> admit, List<C> close) {}

    HandshakeQueue(RateLimit limit) {
        this.limit = limit;
    }

    /** Returns the connection to close, if there are too many. */
    Optional<C> opened(C connection) {
        unadmitted.add(connection);
        if (unadmitted.size() <= MAX_BEFORE_HANDSHAKE) {
            return Optional.empty();
        }
        C oldest = unadmitted.removeFirst();
        waiting.remove(oldest);
        return Optional.of(oldest);
    }

    void sentFirstBytes(C connection, String address) {
        if (unadmitted.contains(connection)) {
            waiting.put(connection, address);
        }
    }

    /** Forgets a connection that was closed or has sent its first request. */
    void settle(C connection, boolean refund) {
        unadmitted.remove(connection);
        waiting.remove(connection);
        String address = charged.remove(connection);
        if (refund && address != null) {
            limit.refund(address);
        }
    }

    Decisions<C> decide(Duration now) {
        List<C> admit = new ArrayList<>();
        waiting.forEach((connection, address) -> {
            if (limit.admits(address, now)) {
                admit.add(connection);
            }
        });
        for (C connection : admit) {
            unadmitted.remove(connection);
            charged.put(connection, waiting.remove(connection));
        }
        List<C> close = charged.isEmpty() ? List.copyOf(waiting.keySet()) : List.of();
        close.forEach(connection -> settle(connection, false));
        return new Decisions<>(admit, close);
    }
}
