package io.ringrift.agent.ratis;

import static io.ringrift.agent.time.Durations.min;

import java.time.Duration;

/**
 * Whether the next entry waits a moment for those whom the last one has just answered: clients that ask one thing after the other would else
 * go in two halves, each of which waits for the other's entry, and a half-full entry costs as much as a full one. Where nobody comes it is not
 * tried again for a while, so that requests which come at their own pace are hardly held up. Pure.
 */
final class Gathering {
    /** The wait, in multiples of what the last entry took: one event loop answers the clients in turn, which takes longer than an entry. */
    private static final int FACTOR = 2;

    private static final Duration MOST = Duration.ofMillis(5);

    /** The most entries that go without waiting, after several that waited in vain. */
    private static final int MOST_WITHOUT = 64;

    private int expected;
    private int worthIt;
    private int without;
    /** Doubles with each wait in vain: a single one may have been a pause of this process. */
    private int backoff;

    /**
     * An entry has ended. How long the next one waits; zero: not at all.
     *
     * @param answered how many requests it had
     * @param waiting how many have come meanwhile
     * @param took from its proposal to its end
     */
    Duration begin(int answered, int waiting, Duration took) {
        if (answered + waiting <= 1) {
            return Duration.ZERO;
        }
        if (without > 0) {
            without--;
            return Duration.ZERO;
        }
        expected = waiting + answered;
        worthIt = waiting + answered / 2 + 1;
        return min(took.multipliedBy(FACTOR), MOST);
    }

    /** Whether the next entry is to wait on, where so many wait to go into it. */
    boolean waitsFor(int waiting) {
        return waiting < expected;
    }

    /** The next entry goes. */
    void end(int waiting) {
        if (waiting < worthIt) {
            without = backoff;
            backoff = Math.clamp(2L * backoff, 1, MOST_WITHOUT);
        } else if (expected > 0) {
            backoff /= 2;
        }
        expected = 0;
        worthIt = 0;
    }
}
