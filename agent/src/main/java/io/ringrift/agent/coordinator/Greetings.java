package io.ringrift.agent.coordinator;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps a voter to one greeting at a time for each peer. A voter that starts has news several times in a row. Each greeting that did not wait for the last
 * would open a connection, and the TLS handshakes would delay the very answers it needs. Pure; not thread-safe.
 */
final class Greetings {
    /** After so long a greeting is taken for lost. */
    private static final Duration LOST = Duration.ofSeconds(1);

    private final Set<String> owed = new TreeSet<>();
    private final Map<String, Duration> awaitedUntil = new HashMap<>();

    /** These nodes are to be greeted, once, however often this is said until then. */
    void owe(Collection<String> nodeIds) {
        owed.addAll(nodeIds);
    }

    void heard(String nodeId) {
        awaitedUntil.remove(nodeId);
    }

    /** The nodes to greet now. */
    List<String> take(Duration now) {
        if (owed.isEmpty()) {
            return List.of();
        }
        awaitedUntil.values().removeIf(until -> now.compareTo(until) >= 0);
        List<String> due = owed.stream()
                .filter(nodeId -> !awaitedUntil.containsKey(nodeId))
                .toList();
        for (String nodeId : due) {
            owed.remove(nodeId);
            awaitedUntil.put(nodeId, now.plus(LOST));
        }
        return due;
    }

    /** When {@link #take} is wanted again, if nobody is heard before. */
    Optional<Duration> nextDeadline() {
        return owed.isEmpty()
                ? Optional.empty()
                : awaitedUntil.values().stream().min(Duration::compareTo);
    }
}
