package io.ringrift.agent.membership.pacing;

import static io.ringrift.agent.time.Durations.max;
import static io.ringrift.agent.time.Durations.min;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A congestion window for one kind of request. Each request takes a slot. A fast answer adds a slot and
 * a slow one halves their number, as in TCP. Not thread-safe.
 */
final class Window {
    /** A request keeps its slot for this many usual latencies, so that silent peers do not block the others. */
    private static final int LATENCIES_PER_SLOT = 4;

    private static final Duration SHORTEST_SLOT = Duration.ofMillis(100);
    private static final Duration LONGEST_SLOT = Duration.ofSeconds(6);
    private static final Duration TIMED_OUT = Duration.ofSeconds(2);
    private static final Duration INITIAL_LATENCY = Duration.ofMillis(125);

    /** What was learned this long ago says nothing about the load now. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private final Limits limits;
    private final Map<String, Duration> slotEnds = new HashMap<>();
    private final Map<String, Duration> sentAt = new HashMap<>();
    private int size;
    private Duration latency = INITIAL_LATENCY;
    private Duration lastUsed = Duration.ZERO;
    private Duration lastProgress = Duration.ZERO;

    /**
     * @param slow the latency above which the window shrinks
     * @param backoff at the least size, the next request waits this many times as long as an answer was slow
     */
    record Limits(int least, int initial, int most, Duration slow, int backoff) {}

    Window(Limits limits) {
        this.limits = limits;
        this.size = limits.initial();
    }

    /** Takes a slot for a request to this peer, if one is free. */
    boolean tryTake(String nodeId, Duration now) {
        if (slotEnds.size() >= size || slotEnds.containsKey(nodeId)) {
            return false;
        }
        if (now.minus(lastUsed).compareTo(IDLE) > 0) {
            size = limits.initial();
            latency = INITIAL_LATENCY;
        }
        if (sentAt.isEmpty()) {
            lastProgress = now;
        }
        lastUsed = now;
        Duration slot = min(max(latency.multipliedBy(LATENCIES_PER_SLOT), SHORTEST_SLOT), LONGEST_SLOT);
        slotEnds.put(nodeId, now.plus(slot));
        sentAt.put(nodeId, now);
        return true;
    }

    void answered(String nodeId, Duration now) {
        Duration sent = sentAt.remove(nodeId);
        if (sent == null) {
            return;
        }
        lastProgress = now;
        Duration took = now.minus(sent);
        latency = latency.multipliedBy(3).plus(took).dividedBy(4);
        slotEnds.remove(nodeId);
        if (took.compareTo(limits.slow()) <= 0) {
            size = Math.min(size + 1, limits.most());
        } else if (size > limits.least()) {
            size = Math.max(size / 2, limits.least());
        } else {
            Duration pause = took.minus(limits.slow()).multipliedBy(limits.backoff());
            slotEnds.put(nodeId, now.plus(min(pause, LONGEST_SLOT)));
        }
    }

    /** A failure may only mean a dead peer. It counts as load if it was slow and nobody else has answered meanwhile. */
    void failed(String nodeId, Duration now) {
        Duration sent = sentAt.remove(nodeId);
        if (sent == null) {
            return;
        }
        slotEnds.remove(nodeId);
        if (now.minus(sent).compareTo(TIMED_OUT) >= 0 && lastProgress.compareTo(sent) <= 0) {
            size = Math.max(size / 2, limits.least());
        }
    }

    /** Frees the slots whose time is over. If nothing is answered at all, the next slots last longer. */
    void expire(Duration now) {
        if (slotEnds.values().removeIf(end -> end.compareTo(now) <= 0)) {
            Duration silence = now.minus(lastProgress);
            latency = max(latency, min(silence, LONGEST_SLOT).dividedBy(2));
        }
    }

    /** When the next slot ends; empty if none is taken. */
    Optional<Duration> nextSlotEnd() {
        return slotEnds.values().stream().min(Duration::compareTo);
    }

    boolean isFull() {
        return slotEnds.size() >= size;
    }
}
