package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides when a follower may send the next message with its long polls. The leader answers a message as soon as the
 * next one replaces it. So while two are unanswered, the second is still under way, and newcomers are batched behind it.
 */
public final class MessagePacer {
    /** The answer to a replaced message may be lost, and must not hold up the others for long. */
    static final Duration UNDER_WAY = Duration.ofMillis(20);

    /** A message with up to this many requests costs about as much as an empty one. */
    private static final int SMALL = 16;

    /** Each message repeats all requests. Without a pause after large ones, the cost would grow with their square. */
    private static final int REQUESTS_PER_MILLISECOND = 5;

    private final Set<Long> unanswered = new HashSet<>();
    private long newest;
    private Duration sentAt = Duration.ZERO;
    private Duration pause = Duration.ZERO;

    public void sent(long number, int requests, Duration now) {
        unanswered.add(number);
        newest = number;
        sentAt = now;
        pause = Duration.ofMillis(requests <= SMALL ? 0 : requests / REQUESTS_PER_MILLISECOND);
    }

    /** The message was answered, or has failed. */
    public void ended(long number) {
        unanswered.remove(number);
    }

    /** How long the next message has to wait, unless a message ends before that. */
    public Duration delay(Duration now) {
        boolean underWay = unanswered.contains(newest) && unanswered.contains(newest - 1);
        Duration due = sentAt.plus(underWay ? Durations.max(pause, UNDER_WAY) : pause);
        return Durations.max(Duration.ZERO, due.minus(now));
    }
}
