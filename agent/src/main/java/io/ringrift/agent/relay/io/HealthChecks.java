package io.ringrift.agent.relay.io;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.peers.PeerTransport.Answer;
import io.ringrift.agent.peers.PeerTransport.Ask;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends this agent's direct probes, and those that it relays for others. Not thread-safe.
 *
 * <p>Probes that overlap or time out each cost a TLS handshake, and all members probe a slow leader at the same time. So
 * in a large cluster the probes of one peer share a request, which keeps its connection when they time out.
 */
public final class HealthChecks {
    static final Ask PROBE = Ask.get("/health/live");

    private final PeerTransport transport;
    private final BooleanSupplier paced;
    private final Map<Address, Future<Answer>> inFlight = new HashMap<>();

    /** @param transport that of forwarded requests, so that probes need no connection of their own */
    public HealthChecks(PeerTransport transport, BooleanSupplier paced) {
        this.transport = transport;
        this.paced = paced;
    }

    Future<Answer> check(Address peer, Duration timeout) {
        if (!paced.getAsBoolean()) {
            return transport.exchangeDirectly(peer, PROBE, timeout);
        }
        // An earlier request may be about to expire, which says nothing about the peer now.
        Future<Answer> answer = inFlight.containsKey(peer) ? shared(peer).recover(old -> shared(peer)) : shared(peer);
        return answer.timeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Future<Answer> shared(Address peer) {
        Future<Answer> answer = inFlight.get(peer);
        if (answer == null) {
            answer = transport.exchangeDirectly(peer, PROBE, PeerTransport.LATE_ANSWER_WAIT);
            inFlight.put(peer, answer);
            answer.onComplete(ended -> inFlight.remove(peer));
        }
        return answer;
    }
}
