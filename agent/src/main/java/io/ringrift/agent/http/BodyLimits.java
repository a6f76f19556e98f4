package io.ringrift.agent.http;

import io.ringrift.agent.http.validation.Body;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Says in which queue a body waits. A body takes about five times its size until it is answered, so the limits are small
 * parts of the heap. Each size has its own queues, which lets smaller bodies pass larger ones.
 */
final class BodyLimits {
    /** Well below the 12 s after which the clients give an attempt up. */
    private static final Duration CLIENT_WAIT = Duration.ofSeconds(5);

    /** Agents wait 2 s for an answer. */
    private static final Duration PEER_WAIT = Duration.ofSeconds(1);

    private final BodyQueue medium;
    private final BodyQueue large;
    private final BodyQueue mediumOfPeers;
    private final BodyQueue largeOfPeers;
    /** These are held for up to 30 s, and must not keep the others out for so long. */
    private final BodyQueue longPolls;

    BodyLimits(long heapBytes) {
        // Up to 64 KB of a waiting body were read together with its headers.
        int maxWaiting = Math.clamp(heapBytes >> 20, 1, 1_024);
        medium = new BodyQueue(heapBytes / 128, maxWaiting, CLIENT_WAIT);
        large = new BodyQueue(heapBytes / 64, maxWaiting, CLIENT_WAIT);
        mediumOfPeers = new BodyQueue(heapBytes / 128, maxWaiting, PEER_WAIT);
        largeOfPeers = new BodyQueue(heapBytes / 64, maxWaiting, PEER_WAIT);
        longPolls = new BodyQueue(heapBytes / 32, maxWaiting, PEER_WAIT);
    }

    BodyQueue queue(Route route, long bytes) {
        if (route.body().isLongPoll()) {
            return longPolls;
        }
        boolean isLarge = bytes > Body.MEDIUM_BYTES;
        if (route.access() == Route.Access.PEER) {
            return isLarge ? largeOfPeers : mediumOfPeers;
        }
        return isLarge ? large : medium;
    }

    void look(Duration now) {
        Stream.of(medium, large, mediumOfPeers, largeOfPeers, longPolls).forEach(queue -> queue.look(now));
    }
}
