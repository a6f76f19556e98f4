package io.ringrift.agent.coordinator;

import io.ringrift.agent.coordinator.Message.Body;
import io.ringrift.agent.election.bully.BullyMessage;
import io.ringrift.agent.membership.pacing.ConnectionPacer;
import io.ringrift.agent.membership.pacing.ConnectionPacer.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/**
 * Holds requests until the {@link ConnectionPacer} admits them. A peer has at most one request of each type here: a
 * newer one replaces the older. For the protocols that is no different from a network that delays or loses a message.
 * Pure; not thread-safe.
 */
public final class SendQueue {
    /**
     * How long a request of a large cluster keeps its connection, although its answer stops counting much sooner. Closing
     * it at that moment would cost another handshake just when CPU is short.
     */
    public static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(6);

    private final ConnectionPacer pacer;
    private final Map<String, List<Body>> waiting = new LinkedHashMap<>();

    public SendQueue(ConnectionPacer pacer) {
        this.pacer = pacer;
    }

    /** Whether requests have to be queued; in a small cluster they are sent at once. */
    public boolean isNeeded() {
        return pacer.paces(Lane.URGENT) || !waiting.isEmpty();
    }

    public void add(String nodeId, Body request) {
        List<Body> requests = waiting.computeIfAbsent(nodeId, id -> new ArrayList<>());
        requests.removeIf(older -> replaces(request, older));
        requests.add(request);
    }

    /**
     * Hands out what may be sent now. Peers that did not answer last time come last, so the dead delay nobody.
     *
     * @param isAsking whether a round of an election is still under way; the requests of other rounds are dropped
     */
    public void release(LongPredicate isAsking, BiConsumer<String, Body> send, Duration now) {
        if (waiting.isEmpty()) {
            return;
        }
        waiting.forEach((nodeId, requests) -> {
            requests.removeIf(request ->
                    request instanceof Body.Bully(BullyMessage.Election(long round)) && !isAsking.test(round));
            if (!pacer.isSilent(nodeId)) {
                release(nodeId, requests, send, now);
            }
        });
        waiting.forEach((nodeId, requests) -> {
            if (pacer.isSilent(nodeId)) {
                release(nodeId, requests, send, now);
            }
        });
        waiting.values().removeIf(List::isEmpty);
    }

    /** A request that was handed out could not be sent, so no answer will come. */
    void notSent(String nodeId, Duration now) {
        pacer.failed(nodeId, now);
    }

    /** Hands out everything, for a member that is about to end. */
    public void releaseAll(BiConsumer<String, Body> send) {
        waiting.forEach((nodeId, requests) -> requests.forEach(request -> send.accept(nodeId, request)));
        waiting.clear();
    }

    /** When {@link #release} is wanted next, if no answer or failure comes before. */
    public Optional<Duration> nextDeadline() {
        return waiting.isEmpty() ? Optional.empty() : pacer.retryAt(Lane.URGENT);
    }

    private void release(String nodeId, List<Body> requests, BiConsumer<String, Body> send, Duration now) {
        while (!requests.isEmpty() && pacer.admit(nodeId, Lane.URGENT, now)) {
            send.accept(nodeId, requests.removeFirst());
        }
    }

    private static boolean replaces(Body newer, Body older) {
        if (newer instanceof Body.Bully(BullyMessage message) && older instanceof Body.Bully(BullyMessage before)) {
            // A heartbeat asks for the same promise as the claim that it follows.
            return message.getClass() == before.getClass()
                    || (message instanceof BullyMessage.Heartbeat heartbeat
                            && before instanceof BullyMessage.Coordinator claim
                            && claim.epoch() == heartbeat.epoch());
        }
        return newer.equals(older);
    }
}
